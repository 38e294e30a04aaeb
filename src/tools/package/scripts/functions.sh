# Part of the maintainer scripts of both package formats.

home=/usr/lib/paceline
units="paceline.service paceline-arbiter.service"

# The package manager replaces the files in `program` one by one. Programs therefore run from a release, a
# complete snapshot made of hard links, and `current` is switched atomically.
activate() {
	release=$(mktemp -d "$home/release.XXXXXXXX")
	chmod 755 "$release"
	cp -al "$home/program/." "$release/" 2>/dev/null || cp -a "$home/program/." "$release/"
	ln -s "${release##*/}" "$home/current.new"
	mv -T "$home/current.new" "$home/current"
}

# Keeps an earlier release while any process uses it: if the daemon did not restart, its guardian must still
# stop the resources. Otherwise that guardian exits within seconds.
forget_earlier() {
	current=$(readlink -f "$home/current")
	for release in "$home"/release.*; do
		[ "$release" != "$current" ] || continue
		for _ in 1 2 3 4 5 6 7 8 9 10; do
			is_used "$release" || break
			sleep 1
		done
		is_used "$release" || rm -rf "$release"
	done
}

is_used() {
	# shellcheck disable=SC2010,SC2012 # Only links are read, no names of files.
	ls -l /proc/[0-9]*/exe 2>/dev/null | grep -qF -- "-> $1/" ||
		grep -qsF -- "$1/" /proc/[0-9]*/cmdline
}

# During the restart, this node's resources keep running, and the other nodes wait for its daemon.
restart_running() {
	[ -d /run/systemd/system ] || return 0
	systemctl daemon-reload || true
	for unit in $units; do
		systemctl try-restart "$unit" || echo "$unit did not start again: see journalctl -u $unit" >&2
	done
}

# A removal disables the service. The host may have left its cluster since, so only the operator enables it again.
report_disabled() {
	! systemctl is-enabled --quiet "$1.service" 2>/dev/null || return 0
	echo "paceline is configured on this host, but $1.service is disabled."
	echo "To start it now and at every boot: systemctl enable --now $1"
}

next_steps() {
	if [ -e /etc/paceline/cluster.yaml ]; then
		report_disabled paceline
	elif [ -e /etc/paceline/arbiter.key ]; then
		report_disabled paceline-arbiter
	else
		cat <<'END'
paceline is installed, and runs nothing yet. Next:
  1. paceline init --write (on the other nodes: paceline init --join FILE, with the file that it writes)
  2. on every node: systemctl enable --now paceline
END
	fi
	# Debian's policy has this boolean. With it off, the CLI itself would crash, and so cannot give this advice.
	if [ "$(getsebool allow_execmem 2>/dev/null)" = "allow_execmem --> off" ]; then
		echo "With SELinux, first run: semodule --install /usr/share/doc/paceline/examples/paceline.cil"
	fi
	if [ -e /usr/local/lib/systemd/system/paceline.service ]; then
		echo "The service of an earlier 'paceline install' hides this one: /usr/local/bin/paceline uninstall"
	fi
}

# A node cannot keep resources without its daemon, so they move to other nodes first.
stop_for_good() {
	if [ -d /run/systemd/system ]; then
		if systemctl is-active --quiet paceline.service; then
			echo "Stopping paceline and disabling its service: the resources of this node move to other nodes or stop."
			echo "Resources that are unmanaged or in maintenance keep running."
		fi
		for unit in $units; do
			systemctl --quiet disable --now "$unit" || true
		done
		systemctl stop paceline-resources.service || true
	fi
	rm -rf "$home"/release.* "$home/current"
}

purge() {
	rm -rf /etc/paceline /var/lib/paceline /var/lib/paceline-arbiter /run/paceline
	rm -f /run/paceline.service.starts /run/paceline-arbiter.service.starts
}
