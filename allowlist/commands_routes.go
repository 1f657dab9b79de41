package allowlist

// The routes of reverse proxies, read below the root directory of each proxy's process, where a
// Docker container's volumes appear at the paths of its image. env -i selects the C locale, in
// which no byte ends a comment early.
//
// A node reads its containers with grep -r, which follows no symlink below its operand. grep cannot
// include directories, so the exclusions test the first and last letters for each length of name.
var routeCommands = []Form{
	{
		ID:      "lxc-proxy-files",
		Why:     "Which proxy configuration a container has",
		Reveals: "Names, sizes, times and link targets of proxy configuration files",
		Argv: argv{
			"/usr/bin/find", "/proc/{init}/root/", "/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
			"-maxdepth", "8", "-regextype", "posix-extended",
			"-not", "-regex", routeEntries, "-prune",
			"-o", "-printf", routeEntryFormat,
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 4,
		Limit: 10, Cap: 4 * mib, exits: search, after: noContainerAutomount, below: routeTrees,
		output: report,
	},
	{
		// Enters etc, usr, data, conf, nginx, local, sites, config, conf.d, http.d, custom, vhosts,
		// include, includes, snippets, default.d, openresty, proxy_host, site-confs, proxy-confs,
		// sites-enabled, sites-available.
		ID:  "lxc-nginx-routes",
		Why: "Routes of nginx, Nginx Proxy Manager and SWAG",
		Reveals: "Site names, ports, the start of paths, upstream addresses, and the names of " +
			"variables and included files; the values of $server, $port, $forward_scheme and any " +
			"variable in an upstream's address. No headers, credentials, queries or comments",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456", "/usr/bin/env", "-i", "/bin/grep", "-raszoP",
			"--include=*.conf",
			"--exclude-dir=[!/]", "--exclude-dir=?[!/]", "--exclude-dir=[!eu]?[!/]",
			"--exclude-dir=?[!st][!/]", "--exclude-dir=??[!/cr]", "--exclude-dir=[!cd]??[!/]",
			"--exclude-dir=?[!ao]?[!/]", "--exclude-dir=???[!/af]", "--exclude-dir=[!lns]???[!/]",
			"--exclude-dir=?[!gio]??[!/]", "--exclude-dir=????[!/lsx]", "--exclude-dir=[!chv]????[!/]",
			"--exclude-dir=?????[!/dgms]", "--exclude-dir=[!i]?????[!/]", "--exclude-dir=??????[!/e]",
			"--exclude-dir=[!is]??????[!/]", "--exclude-dir=???????[!/s]",
			"--exclude-dir=[!do]???????[!/]", "--exclude-dir=????????[!/dy]",
			"--exclude-dir=[!ps]????????[!/]", "--exclude-dir=?????????[!/st]",
			"--exclude-dir=[!p]?????????[!/]", "--exclude-dir=??????????[!/s]",
			"--exclude-dir=???????????[!/]", "--exclude-dir=[!s]???????????[!/]",
			"--exclude-dir=????????????[!/d]", "--exclude-dir=?????????????[!/]",
			"--exclude-dir=[!s]?????????????[!/]", "--exclude-dir=??????????????[!/e]",
			"--exclude-dir=???????????????*[!/]",
			nginxFilter, "/proc/{init}/root/", "/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 4,
		Limit: 10, Cap: 16 * mib, exits: files, after: noContainerAutomount, below: routeTrees,
		output: filteredFiles,
	},
	{
		// Enters etc, nginx, sites-enabled, sites-available.
		ID:      "lxc-nginx-sites",
		Why:     "Routes of nginx in files without the suffix .conf",
		Reveals: "Same as lxc-nginx-routes",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456", "/usr/bin/env", "-i", "/bin/grep", "-raszoP",
			"--exclude=*.conf", "--exclude=shadow", "--exclude=gshadow", "--exclude=*-", "--exclude=.*",
			"--exclude=*.key", "--exclude=*.pem", "--exclude=*.img", "--exclude=*.tar", "--exclude=*.gz",
			"--exclude=swapfile", "--exclude=*.sql", "--exclude=*.dump", "--exclude=*.log",
			"--exclude=*.log.[0-9]", "--exclude=*.out", "--exclude=*.csv", "--exclude=*.json",
			"--exclude=*.xml",
			"--exclude-dir=[!/]", "--exclude-dir=?[!/]", "--exclude-dir=[!e]?[!/]",
			"--exclude-dir=?[!t][!/]", "--exclude-dir=??[!/c]", "--exclude-dir=???[!/]",
			"--exclude-dir=[!n]???[!/]", "--exclude-dir=?[!g]??[!/]", "--exclude-dir=????[!/x]",
			"--exclude-dir=?????[!/]", "--exclude-dir=??????[!/]", "--exclude-dir=???????[!/]",
			"--exclude-dir=????????[!/]", "--exclude-dir=?????????[!/]", "--exclude-dir=??????????[!/]",
			"--exclude-dir=???????????[!/]", "--exclude-dir=[!s]???????????[!/]",
			"--exclude-dir=????????????[!/d]", "--exclude-dir=?????????????[!/]",
			"--exclude-dir=[!s]?????????????[!/]", "--exclude-dir=??????????????[!/e]",
			"--exclude-dir=???????????????*[!/]",
			nginxFilter, "/proc/{init}/root/", "/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 4,
		Limit: 10, Cap: 16 * mib, exits: files, after: noContainerAutomount, below: routeTrees,
		output: filteredFiles, variantOf: "lxc-nginx-routes",
	},
	{
		// Enters var, lib, root, caddy, config, .config.
		ID:      "lxc-caddy-routes",
		Why:     "Routes of Caddy",
		Reveals: "Site names, ports, the start of paths, upstream addresses and kinds of handler",
		Argv: argv{
			"/usr/bin/prlimit", "--as=268435456", "/usr/bin/env", "-i", "/bin/grep", "-raszoP",
			"--include=autosave.json",
			"--exclude-dir=[!/]", "--exclude-dir=?[!/]", "--exclude-dir=[!lv]?[!/]",
			"--exclude-dir=?[!ai][!/]", "--exclude-dir=??[!/br]", "--exclude-dir=[!r]??[!/]",
			"--exclude-dir=?[!o]?[!/]", "--exclude-dir=???[!/t]", "--exclude-dir=[!c]???[!/]",
			"--exclude-dir=?[!a]??[!/]", "--exclude-dir=????[!/y]", "--exclude-dir=[!c]????[!/]",
			"--exclude-dir=?????[!/g]", "--exclude-dir=[!.]?????[!/]", "--exclude-dir=??????[!/g]",
			"--exclude-dir=???????*[!/]",
			caddyFilter, "/proc/{init}/root/", "/sys/fs/cgroup/lxc/{vmid}/cgroup.type",
		},

		Role: PVE, Rights: Root, Effect: Reads, Since: 4,
		Limit: 10, Cap: 16 * mib, exits: files, after: noContainerAutomount, below: routeTrees,
		output: filteredFiles,
	},
}
