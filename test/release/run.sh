#!/bin/bash
# `npm run release`: installs the programs that the tests need beyond those of CI, and starts run.ts.
set -euo pipefail
cd "$(dirname "$0")/../.."

debian=(resource-agents-paf galera-4 pgbackrest patroni etcd-server libpostgresql-jdbc-java default-jdk-headless
	zookeeper netcat-openbsd apache2 locales rsync awscli hcloud-cli bird2 frr bind9 bind9-dnsutils socat iptables ipvsadm
	network-manager firewalld podman crun ansible-core rpm binutils-aarch64-linux-gnu
	qemu-system-x86 qemu-utils qemu-user-static libstdc++6-arm64-cross libatomic1-arm64-cross openssh-client)

# The servers' own users must be able to read these programs, which they may not in the checkout.
programs=${PACELINE_ROOTS:-/var/cache/paceline-tests}/programs

# from_conda NAME PACKAGE...
from_conda() {
	[ ! -d "$programs/$1/bin" ] || return 0
	micromamba create --quiet --yes --prefix "$programs/$1" --override-channels --channel conda-forge "${@:2}"
}

install_programs() {
	[ "$(id -u)" = 0 ] || { echo "error: the tests of a release need root" >&2 && exit 1; }
	command -v micromamba >/dev/null ||
		{ echo "error: micromamba is not in PATH; it installs the programs that Debian lacks" >&2 && exit 1; }
	.ci/run --install
	test/roots/install-packages.sh "${debian[@]}"
	from_conda mysql mysql-server=8.4 mysql-client=8.4
	from_conda postgresql postgresql=18
	from_conda tools moto docker-compose actionlint
	# Only these, because that directory also has a Python of its own.
	mkdir -p "$programs/bin"
	for name in moto_server docker-compose actionlint; do ln -sf "../tools/bin/$name" "$programs/bin/"; done
}

case " $* " in
*" --help "* | *" --status "* | *" --report "*) ;;
*) install_programs ;;
esac
export PACELINE_PROGRAMS=$programs
exec src/tools/with-node.sh node test/release/run.ts "$@"
