#!/bin/sh
# Runs the commands in an example's comments, given as $1, on a lab node. The packages are already
# installed, so apt and systemctl only start and stop the server that those commands may use.
set -e

apt() {
	case " $* " in *" mariadb-server "*) ;; *) return 0 ;; esac
	install -d -o mysql /run/mysqld
	mariadbd --user=mysql >/dev/null 2>&1 &
	server=$!
	until mariadb-admin ping >/dev/null 2>&1; do
		kill -0 "$server"
		sleep 0.2
	done
}

systemctl() {
	[ -n "${server-}" ] || return 0
	kill "$server"
	wait "$server"
}

eval "$1"
