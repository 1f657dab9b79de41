#!/bin/sh
# Installs the pvelens gate on a Proxmox VE node, Proxmox Backup Server, VM or Docker host.
# Review this script, copy it and the gate to the host, and run it as root:
#
#   sh gate-install.sh --gate ./pvelens-gate --key 'ssh-ed25519 AAAA... you@desk'
#   sh gate-install.sh --update
#   sh gate-install.sh --remove
#
# The pvelens-gate package installs this script as pvelens-gate-setup.
#
#   --gate FILE    the gate binary (default: ./pvelens-gate, or the installed one)
#   --key KEY      a public key to authorise; repeat for several. Replaces all keys.
#   --from LIST    accept the keys only from these addresses: 10.0.0.5,10.0.1.0/24
#   --allow LEVEL  files, node, reports or guests (default: the current level, or guests)
#   --logs LIST    whose logs the keys may read, secrets included: all, none, or host
#                  and VMIDs, as in host,103,104 (default: the current list, or none)
#   --time-factor N  on a slow host, multiply the commands' time limits by N, from 1
#                  to 10 (default: the current factor, or 1)
#   --vm VMID      in a VM, also permit what its node would run through the guest
#                  agent; none turns that off (default: the current VMID, or none)
#   --update       replace the gate and keep the installed keys
#   --remove       remove everything listed below
#
# It creates:
#
#   user pvelens                         no password, home /, shell /bin/sh; member of
#                                        www-data, which can read /etc/pve
#   /usr/local/libexec/pvelens-gate      the gate; --list shows what it permits
#   /etc/ssh/pvelens_authorized_keys     the keys, owned by root
#   /etc/ssh/sshd_config.d/pvelens.conf  forces the gate for this user
#   /etc/sudoers.d/pvelens               lets the user run the gate as root, and leaves
#                                        logging to it; omitted with --allow files
#   /etc/pvelens-gate.allow              the access level
#   /etc/pvelens-gate.logs               whose logs may be read, if any
#   /etc/pvelens-gate.time-factor        the time factor, if it is above 1
#   /etc/pvelens-gate.vm                 the VMID, with --vm
#
# The files are validated with sshd and visudo. If a step fails, all changes are rolled
# back. It is safe to run the script again.
set -eu
umask 022
PATH=/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C
export PATH LC_ALL

ALLOWLIST_SHA256='' # if set, the gate must have this allowlist hash (pvelens version prints it)

user=pvelens
mark='pvelens gate' # marks the user as created by this script
gate=/usr/local/libexec/pvelens-gate
keys=/etc/ssh/pvelens_authorized_keys
sshd=/etc/ssh/sshd_config.d/pvelens.conf
sudoers=/etc/sudoers.d/pvelens
setting=/etc/pvelens-gate.allow
logging=/etc/pvelens-gate.logs
timing=/etc/pvelens-gate.time-factor
identity=/etc/pvelens-gate.vm

say() { printf '%s\n' "$*"; }
die() { printf 'gate-install: %s\n' "$*" >&2; exit 1; }
has() { command -v "$1" >/dev/null 2>&1; }
ours() { [ "$(getent passwd "$user" | cut -d: -f5)" = "$mark" ]; }

usage() {
	sed -n '2,/^set /s/^# \{0,1\}//p' "$0" 2>/dev/null || :
	exit "$1"
}

# put FILE MODE CONTENT-FILE: replaces FILE in one step and remembers the old one.
put() {
	if [ -f "$1" ] && [ ! -L "$1" ] && cmp -s "$3" "$1" && [ "$(stat -c %u:%g:%a "$1")" = "0:0:$2" ]; then
		say "same     $1"
		return
	fi
	[ ! -e "$1" ] || cp -p "$1" "$work/old.${1##*/}"
	touched="$touched $1"
	rm -f "$1.pvelens-new"
	install -o root -g root -m "0$2" "$3" "$1.pvelens-new"
	mv -f "$1.pvelens-new" "$1"
	say "written  $1"
}

# drop FILE: removes FILE and keeps a copy for undo.
drop() {
	[ -e "$1" ] || return 0
	cp -p "$1" "$work/old.${1##*/}"
	touched="$touched $1"
	rm -f "$1"
	say "removed  $1"
}

# undo rolls back all changes unless the installation finished.
undo() {
	status=$?
	trap - EXIT
	if [ "$finished" = no ]; then
		for f in $touched; do
			rm -f "$f.pvelens-new"
			if [ -e "$work/old.${f##*/}" ]; then mv -f "$work/old.${f##*/}" "$f"; else rm -f "$f"; fi
		done
		[ "$made_user" = no ] || userdel -f "$user" >/dev/null 2>&1 || :
		[ "$made_dir" = no ] || rmdir "${gate%/*}" 2>/dev/null || :
		say "all changes were rolled back" >&2
		[ "$status" -ne 0 ] || status=1
	fi
	rm -rf "$work"
	exit "$status"
}

# reload tells a running sshd to read its files again.
reload() {
	if [ -d /run/systemd/system ]; then
		systemctl reload ssh 2>/dev/null || systemctl reload sshd 2>/dev/null || say "note: reload sshd manually"
	elif [ -s /run/sshd.pid ] && kill -HUP "$(cat /run/sshd.pid)" 2>/dev/null; then
		:
	else
		say "note: sshd is not running; the changes apply when it starts"
	fi
}

# sshd_check COMMAND...: sshd needs its own directory even for a check.
sshd_check() {
	[ -d /run/sshd ] || mkdir -m 0755 /run/sshd
	/usr/sbin/sshd "$@"
}

remove() {
	for f in "$sshd" "$sudoers" "$keys" "$setting" "$logging" "$timing" "$identity" "$gate"; do
		if [ -e "$f" ]; then rm -f "$f" && say "removed  $f"; fi
		rm -f "$f.pvelens-new"
		if [ "$f" = "$sshd" ] && has sshd; then reload; fi
	done
	rmdir "${gate%/*}" 2>/dev/null || :
	if ours; then
		if has pkill; then pkill -KILL -u "$user" || :; fi
		userdel -f "$user" >/dev/null 2>&1 && say "removed  user $user"
	elif getent passwd "$user" >/dev/null; then
		say "note: user $user was not created by this script and was kept"
	fi
	say "done: the gate has been removed"
}

# Everything is in one function, so a truncated download does nothing.
main() {
	source=./pvelens-gate
	list=''
	from=''
	allow=''
	logs=''
	factor=''
	vm=''
	newline='
'
	action=install
	while [ $# -gt 0 ]; do
		case $1 in
		--remove) action=remove ;;
		--update) action=update ;;
		--gate | --key | --from | --allow | --logs | --time-factor | --vm)
			[ $# -ge 2 ] || die "$1 needs a value"
			case $1 in
			--gate) source=$2 ;;
			--from) from=$2 ;;
			--allow) allow=$2 ;;
			--logs) logs=${2:-empty} ;;
			--time-factor) factor=$2 ;;
			--vm) vm=${2:-empty} ;;
			--key)
				case $2 in *"$newline"*) die "--key needs one line" ;; esac
				list="$list$2$newline"
				;;
			esac
			shift
			;;
		-h | --help) usage 0 ;;
		*) die "unknown option $1 (try --help)" ;;
		esac
		shift
	done

	[ "$(id -u)" = 0 ] || die "must be run as root"
	if [ "$action" = remove ]; then
		remove
		exit 0
	fi

	# 1. Check the prerequisites.
	for p in useradd usermod userdel getent install stat cmp ssh-keygen sshd; do
		has "$p" || die "$p is missing"
	done
	if [ "$action" = update ]; then
		[ -z "$list$from" ] || die "--update keeps the installed keys; omit it to use --key or --from"
		[ -s "$keys" ] || die "the gate is not set up yet; install it with --key"
	else
		[ -n "$list" ] || die "no --key given; pass a public key, or --update to keep the installed keys"
	fi
	case $from in *[!0-9A-Za-z.:/,*?-]*) die "--from needs addresses, networks or hostnames, separated by commas" ;; esac
	[ -n "$allow" ] || allow=$(cat "$setting" 2>/dev/null) || allow=guests
	case $allow in files | node | reports | guests) ;; *) die "--allow needs files, node, reports or guests" ;; esac
	case $logs in
	'' | all | none) ;;
	*[!0-9host,]*) die "--logs needs all, none, or host and VMIDs separated by commas" ;;
	*) printf '%s,\n' "$logs" | grep -Eqx '((host|[1-9][0-9]{2,8}),)+' || die "--logs needs all, none, or host and VMIDs separated by commas" ;;
	esac
	case $factor in '' | [1-9] | 10) ;; *) die "--time-factor needs a whole number from 1 to 10" ;; esac
	case $vm in
	'' | none) ;;
	*[!0-9]* | 0* | ? | ?? | ??????????*) die "--vm needs this VM's VMID, such as 110, or none" ;;
	*) [ ! -e /usr/bin/pvesh ] || die "this host is a Proxmox VE node; use --vm inside the VM" ;;
	esac
	if getent passwd "$user" >/dev/null && ! ours; then
		die "a user $user exists that this script did not create"
	fi
	[ -f "$source" ] || [ "$source" != ./pvelens-gate ] || source=$gate # a package put it there
	[ -f "$source" ] || die "no gate at $source (--gate FILE)"

	work=$(mktemp -d /etc/.pvelens-install.XXXXXX) # not /tmp, which may be noexec
	touched='' made_user=no made_dir=no finished=no
	trap undo EXIT
	trap 'exit 1' HUP INT TERM

	install -m 0755 "$source" "$work/gate"
	version=$("$work/gate" --version) || die "$source cannot run on this host"
	case $version in *\"allowlist_sha256\":*) ;; *) die "$source is not a pvelens gate" ;; esac
	case $version in *"$ALLOWLIST_SHA256"*) ;; *) die "$source has a different allowlist; use the gate of the release that printed this script" ;; esac
	sshd_check -t || die "sshd_config is not valid; fix it first"

	# 2. Prepare and check the new files.
	old_from=$(sed -n '1s/^[^ ]*,from="\([^"]*\)".*/\1/p' "$keys" 2>/dev/null) || old_from=''
	: >"$work/keys"
	[ "$action" != update ] || cat "$keys" >"$work/keys"
	printf '%s' "$list" >"$work/list"
	while IFS= read -r key; do
		case $key in
		ssh-ed25519\ * | ssh-rsa\ * | ecdsa-sha2-nistp*\ * | sk-ssh-ed25519@openssh.com\ * | sk-ecdsa-sha2-nistp256@openssh.com\ *) ;;
		*) die "--key needs a public key without options, such as: ssh-ed25519 AAAA... you@desk" ;;
		esac
		printf '%s\n' "$key" >"$work/key"
		ssh-keygen -l -f "$work/key" >/dev/null 2>&1 || die "a --key is not a valid public key"
		printf 'restrict,command="%s"%s %s\n' "$gate" "${from:+,from=\"$from\"}" "$key" >>"$work/keys"
	done <"$work/list"

	cat >"$work/sshd" <<-EOF
		# Made by the pvelens gate's install script.
		Match User $user
			AuthorizedKeysFile $keys
			AuthenticationMethods publickey
			ForceCommand $gate
			DisableForwarding yes
			PermitTTY no
			PermitUserRC no
			PermitTunnel no
	EOF
	{
		printf 'Include /etc/ssh/sshd_config\n'
		cat "$work/sshd"
	} >"$work/sshd_config"
	sshd_check -t -f "$work/sshd_config" || die "sshd rejects the new file"

	printf '# Made by the pvelens gate'\''s install script.\n%s ALL=(root) NOPASSWD: %s\n' "$user" "$gate" >"$work/sudoers"
	printf '%s\n' "$allow" >"$work/allow"
	sudo=no
	if [ "$allow" != files ] && has sudo && has visudo; then
		sudo=yes
		visudo -cqf /etc/sudoers || die "/etc/sudoers is not valid; fix it first"
		visudo -cqf "$work/sudoers" || die "visudo rejects the new file"
		# The gate logs each command itself. sudo would add the whole command line and two lines
		# about a session, which soon make up most of the journal. Not every sudo has these options.
		printf 'Defaults!%s !log_allowed, !pam_session\n' "$gate" | cat "$work/sudoers" - >"$work/quiet"
		if visudo -cqf "$work/quiet" 2>/dev/null; then
			mv "$work/quiet" "$work/sudoers"
		fi
	fi

	# 3. Activate; sshd's file goes last, so no login sees a partial installation.
	if ! getent passwd "$user" >/dev/null; then
		made_user=yes
		useradd --system --user-group --no-create-home --home-dir / --shell /bin/sh --comment "$mark" "$user"
		usermod -p '*' "$user" # no password, and not locked: sshd without PAM refuses locked users
		say "created  user $user"
	fi
	usermod --shell /bin/sh "$user" >/dev/null
	if getent group www-data >/dev/null; then
		usermod -aG www-data "$user"
	else
		say "note: group www-data does not exist; only Proxmox VE nodes need it"
	fi
	if [ ! -d "${gate%/*}" ]; then
		made_dir=yes
		install -d -o root -g root -m 0755 "${gate%/*}"
	fi
	put "$setting" 644 "$work/allow" # before the gate and the keys, which obey it
	if [ "$logs" = none ]; then
		drop "$logging"
	elif [ -n "$logs" ]; then
		printf '%s\n' "$logs" >"$work/logs"
		put "$logging" 644 "$work/logs"
	fi
	if [ "$factor" = 1 ]; then
		drop "$timing"
	elif [ -n "$factor" ]; then
		printf '%s\n' "$factor" >"$work/factor"
		put "$timing" 644 "$work/factor"
	fi
	if [ "$vm" = none ]; then
		drop "$identity"
	elif [ -n "$vm" ]; then
		printf '%s\n' "$vm" >"$work/vm"
		put "$identity" 644 "$work/vm"
	fi
	put "$gate" 755 "$work/gate"
	put "$keys" 644 "$work/keys"
	if [ "$sudo" = yes ]; then
		put "$sudoers" 440 "$work/sudoers"
		visudo -cq || die "visudo rejects the resulting configuration"
		sudo -n -l -U "$user" | grep -qF "$gate" || die "/etc/sudoers does not read $sudoers"
	elif [ "$allow" = files ]; then
		drop "$sudoers"
	fi
	install -d -o root -g root -m 0755 "${sshd%/*}"
	put "$sshd" 644 "$work/sshd"
	sshd_check -t || die "sshd rejects the resulting configuration"
	sshd_check -T -C "user=$user,host=localhost,addr=127.0.0.1,laddr=127.0.0.1,lport=22" >"$work/effective"
	for line in "forcecommand $gate" "authorizedkeysfile $keys" "pubkeyauthentication yes" "permittty no" "disableforwarding yes"; do
		grep -qixF "$line" "$work/effective" || die "sshd does not apply \"$line\": does /etc/ssh/sshd_config begin with Include /etc/ssh/sshd_config.d/*.conf?"
	done
	finished=yes
	reload

	# 4. Report the result.
	if [ "$action" = install ] && [ -n "$old_from" ] && [ -z "$from" ]; then
		say "note: the old keys were limited to $old_from, and the new ones are not; to keep that, run this again with --from"
	fi
	if [ "$allow" != node ] && [ "$allow" != guests ] && [ -e /usr/sbin/proxmox-backup-manager ]; then
		say "note: checking a backup server needs --allow node"
	fi
	if [ -s "$identity" ] && [ "$allow" != guests ]; then
		say "note: reading this VM as a guest needs --allow guests"
	fi
	if grep -Eqi '^(allow|deny)(users|groups) ' "$work/effective"; then
		say "note: sshd_config limits who may log in (AllowUsers, AllowGroups); $user must be among them"
	fi
	if [ "$sudo" = no ] && [ "$allow" != files ]; then
		say "note: sudo is not installed, so commands that need root will fail; install it and run this again"
	fi
	for dir in /usr/local "${gate%/*}"; do
		[ -z "$(find "$dir" -prune -perm /022 -o -prune ! -user root)" ] || say "note: $dir is writable by non-root users, who could replace the gate"
	done
	[ ! -s "$logging" ] || say "note: these keys can read raw logs, secrets included, of: $(cat "$logging"); the profile needs logs = true"
	say "done: $(sha256sum "$gate" | cut -d' ' -f1)  $gate"
	if [ -s "$identity" ]; then
		say "In the profile, under vms.$(cat "$identity"): ssh_user = \"$user\", become = \"gate\""
	else
		say "In the profile: ssh_user = \"$user\", become = \"gate\", allow = \"$allow\""
	fi
	[ "${factor:-1}" = 1 ] || say "To use the longer time limits, also set: deadline = \"$((factor * 20))s\""
	[ "$action" = update ] || say "Set identity_file to the private key, unless SSH already offers it"
}

main "$@" </dev/null
