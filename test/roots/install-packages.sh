#!/bin/bash
# Usage: install-packages.sh PACKAGE...
# Installs those of Debian's packages that this machine lacks, without starting their services. Needs root.
set -euo pipefail

isInstalled() { dpkg-query -W -f '${Status}' "$1" 2>/dev/null | grep -q 'ok installed'; }
missing=()
for package in "$@"; do isInstalled "$package" || missing+=("$package"); done
# Early images of Debian 12 lack the key of Debian 13.
compgen -G '/usr/share/keyrings/debian-archive-trixie-*' >/dev/null || missing+=(debian-archive-keyring)
if [ "${#missing[@]}" -gt 0 ]; then
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -q
  # The tests start what they need: invoke-rc.d(8) starts no service where this says 101.
  policy=/usr/sbin/policy-rc.d
  if [ -e "$policy" ]; then policy=; else printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod +x "$policy"; fi
  apt-get install -y -q --no-install-recommends "${missing[@]}"
  [ -z "$policy" ] || rm "$policy"
fi
