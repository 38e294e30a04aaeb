#!/bin/bash
# Usage: in-root.sh SUITE COMMAND [ARGUMENT...]
# Runs a command of this checkout on another release of Debian, such as trixie or testing, with that release's
# database servers. Needs root and mmdebstrap. The checkout, /tmp and this Node.js are shared; all other changes are
# discarded. PACKAGES names further packages, and PACELINE_SHARED a further directory to share.
set -euo pipefail
cd "$(dirname "$0")/../.."

packages="libatomic1 iproute2 iputils-arping nftables procps mount kmod e2fsprogs openssl git python3 netbase"
packages+=" mariadb-server mariadb-backup postgresql valkey-server valkey-tools${PACKAGES:+ $PACKAGES}"

if [ "$1" != --inside ]; then
	work=$(mktemp -d)
	trap 'rm -rf --one-file-system "$work"' EXIT
	lower=$(test/roots/debian-root.sh "$1" "$packages")
	# All mounts, processes and interfaces end with these namespaces.
	unshare --mount --pid --net --uts --ipc --kill-child --mount-proc test/roots/in-root.sh --inside "$work" "$lower" "${@:2}"
	exit
fi
work=$2 lower=$3
shift 3

root=$work/root
mkdir "$work/upper" "$work/work" "$root"
mount -t overlay overlay -o "lowerdir=$lower,upperdir=$work/upper,workdir=$work/work" "$root"
mount -t proc proc "$root/proc"
mount -t tmpfs -o mode=755 tmpfs "$root/run"
mkdir "$root/run/lock"
for folder in dev sys; do mount --rbind "/$folder" "$root/$folder"; done
checkout=$PWD
for folder in /tmp "$checkout" ${PACELINE_SHARED:+"$PACELINE_SHARED"}; do
	mkdir -p "$root$folder"
	mount --bind "$folder" "$root$folder"
done
install "$(node -p process.execPath)" "$root/usr/local/bin/node"
printf '127.0.0.1 localhost %s\n::1 localhost\n' "$(hostname)" >"$root/etc/hosts"
ip link set lo up

# Unlike chroot, pivot_root leaves user namespaces available (unshare(2)).
cd "$root"
pivot_root . mnt
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin
# The root has no such file, about which every Node.js process would warn.
unset NODE_EXTRA_CA_CERTS
umount --lazy /mnt
cd "$checkout"
# systemd-tmpfiles and the units would create these directories, over which the labs mount their own.
install -d -o postgres -g postgres /run/postgresql
install -d -o mysql -g mysql /run/mysqld /var/log/mysql
# This shell stays, because the first process of a namespace must reap orphans.
"$@" &
wait $!
