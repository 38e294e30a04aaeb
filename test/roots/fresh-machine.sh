#!/bin/bash
# Usage: fresh-machine.sh [OPTION...] COMMAND
# Runs a shell command in a copy of this checkout, on a minimal Debian that is discarded afterwards. Needs root and
# mmdebstrap. The copy has no node_modules, and lies in a home directory of mode 0700, under a name with a space.
#   --suite NAME      the Debian release (default: trixie)
#   --packages LIST   packages beyond the essential ones and the libatomic1 of Node.js, separated by spaces
#   --node VERSION    a release of Node.js (default: the oldest supported)
#   --npm VERSION     a release of npm (default: 11.12.1, which came with Node.js 26.0)
#   --unprivileged    run as an ordinary user
#   --history         also copy the git history
set -euo pipefail
cd "$(dirname "$0")/../.."

if [ "$1" != --inside ]; then
	# All mounts and processes end with these namespaces. The network is this machine's, for npm's downloads.
	work=$(mktemp -d)
	trap 'rmdir "$work"' EXIT
	unshare --mount --pid --uts --ipc --kill-child --mount-proc test/roots/fresh-machine.sh --inside "$work" "$@"
	exit
fi
work=$2
shift 2

suite=trixie packages='' npm=11.12.1 user=0 history=false
node=$(node -p 'require("./package.json").engines.node.replace(">=", "")')
while [ $# -gt 1 ]; do
	case $1 in
	--suite) suite=$2 && shift ;;
	--packages) packages=$2 && shift ;;
	--node) node=$2 && shift ;;
	--npm) npm=$2 && shift ;;
	--unprivileged) user=1000 ;;
	--history) history=true ;;
	*) echo "fresh-machine.sh: unknown option $1" >&2 && exit 2 ;;
	esac
	shift
done

mount -t tmpfs tmpfs "$work"
root=$work/root
mkdir "$work/upper" "$work/work" "$root"
lower=$(test/roots/debian-root.sh "$suite" "libatomic1 $packages")
mount -t overlay overlay -o "lowerdir=$lower,upperdir=$work/upper,workdir=$work/work" "$root"
mount -t proc proc "$root/proc"
mount -t tmpfs -o mode=755 tmpfs "$root/run"
for folder in dev sys; do mount --rbind "/$folder" "$root/$folder"; done
cp /etc/hosts /etc/resolv.conf "$root/etc/"
test/roots/install-node.sh "$root/usr/local" "$node" "$npm"

home=/home/user
clone="$home/my clone"
echo "user:x:1000:1000::$home:/bin/sh" >>"$root/etc/passwd"
echo "user:x:1000:" >>"$root/etc/group"
mkdir -p "$root$clone"
excluded=(--exclude=./node_modules '--exclude=./dist*')
$history || excluded+=(--exclude=./.git)
tar -c "${excluded[@]}" . | tar -x -C "$root$clone"
chown -R "$user:$user" "$root$home"
chmod 700 "$root$home"

path=/usr/local/bin:/usr/bin:/bin
[ "$user" != 0 ] || path=/usr/local/sbin:/usr/sbin:/sbin:$path
variables=("HOME=$home" "PATH=$path" "npm_config_registry=$(npm config get registry)" npm_config_update_notifier=false)
for name in http_proxy https_proxy no_proxy HTTP_PROXY HTTPS_PROXY NO_PROXY NO_COLOR; do
	[ -z "${!name-}" ] || variables+=("$name=${!name}")
done
if [ -n "${NODE_EXTRA_CA_CERTS-}" ]; then
	cp "$NODE_EXTRA_CA_CERTS" "$root/etc/extra-certificates.pem"
	variables+=(NODE_EXTRA_CA_CERTS=/etc/extra-certificates.pem)
fi

# Unlike chroot, pivot_root leaves user namespaces available (unshare(2)). The root may have no umount.
cp "$(command -v umount)" "$root/run/umount"
cd "$root"
pivot_root . mnt
/run/umount --lazy /mnt
/usr/bin/rm /run/umount
cd "$clone"
# This shell stays, because the first process of a namespace must reap orphans.
/usr/bin/setpriv --reuid "$user" --regid "$user" --clear-groups /usr/bin/env -i "${variables[@]}" sh -c "$1" &
wait $!
