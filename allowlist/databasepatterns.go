package allowlist

// Patterns of the search for databases, for find.

// databaseNames are those of PostgreSQL, MySQL, MongoDB and SQLite. A database that came with an
// image keeps the time of its first file, so the files that a running program rewrites are added.
const databaseNames = `.*/(PG_VERSION|postmaster\.opts|ibdata1|WiredTiger(\.turtle)?` +
	`|[^/]+(\.(db3?|s3db|sqlite(3|db)?)|-wal))`

// otherSuffixes spares most files the slower patterns. No name that is wanted ends like these.
const otherSuffixes = `*.*[!3bels]`

// tableSources may be the texts from which postmap and the like compile NAME.db.
const tableSources = `/proc/[0-9]+/root/etc/([^/.]+/)?[^/.]+`

const (
	// dependencies are the directories of libraries, translations and caches, wherever they are.
	dependencies = `node_modules|bower_components|(site|dist)-packages|__pycache__|\.?venv|vendor` +
		`|3rdparty|(bundle|ruby/[0-9.]+)/gems|\.(git|npm|next|cargo|rustup|m2|gradle|nvm|pyenv)` +
		`|go/pkg|l10n|i18n|locales?|translations|\.?cache`

	// systemPackages are the large directories of the system in lib and share. Applications keep
	// data in others, as UniFi does in /usr/lib/unifi.
	systemPackages = `[^/]+-linux-[^/]+|python[0-9.]*|perl[0-9.]*|perl-base|ruby|ri|php[0-9]*|jvm` +
		`|java|dotnet|mono|go(-[0-9.]+)?|gcc|llvm[-0-9]*|cmake[-0-9.]*|git-core|apt|dpkg|apk|rpm` +
		`|sysimage|systemd|udev|modules|firmware|doc|man|info|zoneinfo|terminfo|fonts|icons|themes` +
		`|mime|X11|vim|ghostscript|tex(live|mf)|libreoffice|ca-certificates|bash-completion`

	// withoutDatabases are not entered in a container. Of the programs that npm has installed
	// for the whole system, only their dependencies are left out.
	withoutDatabases = `/proc/[0-9]+/root/(proc|sys|dev|run|tmp|boot|nix|snap` +
		`|usr/(local/)?(include|go)|(usr/(local/)?)?(lib(32|64|exec)?|share)/(` + systemPackages + `)` +
		`|var/(cache|log|tmp|lib/(apt|dpkg|rpm|containerd|containers|docker))` +
		`|usr/(local/)?lib/node_modules/(npm|corepack|yarn|pnpm)|(.*/)?(` + dependencies + `))`

	globalPackages = `/proc/[0-9]+/root/usr/(local/)?lib/node_modules`
)

const (
	allVolumes        = `/proc/[0-9]+/root/var/lib/docker/volumes`
	topOfVolumes      = allVolumes + `/[^/]+/[^/]+`
	volumeDirectories = allVolumes + `(/[^/]+/_data)?`
	anonymousVolumes  = allVolumes + `/[0-9a-f]{64}(/.*)?`

	// withoutDatabasesInVolumes adds the directories among which a store of pictures or objects
	// spreads its files, such as thumbs/4f/a2.
	withoutDatabasesInVolumes = allVolumes + `/[^/]+/_data/((.*/)?(` + dependencies + `)` +
		`|(.*/)?` + hashPrefix + `/` + hashPrefix + `)`
	hashPrefix = `([0-9a-cef][0-9a-f]?|d[0-9ac-f]?)` // but not db
)

// withoutExcludes are not searched for .pxarexclude: the system's directories, libraries, caches,
// and all below the fourth level.
const withoutExcludes = `/proc/[0-9]+/root/(proc|sys|dev|run|tmp|boot|mnt|media|nix|snap` +
	`|(usr/(local/)?)?(s?bin|lib(32|64|exec)?|include|share)` +
	`|var/(cache|log|tmp|lib/(apt|dpkg|rpm|containerd|containers))` +
	`|([^/]+/)*(node_modules|site-packages|\.?venv|vendor|\.git|\.?cache)|([^/]+/){4,}[^/]+)`
