#!/bin/sh
# Installs the dependencies if they are missing. Skips the `prepare` script, which would build.
set -e
cd "$(dirname "$0")/../.."
version=$(node -p process.versions.node)
if [ "${version%%.*}" -lt 26 ]; then
	echo "paceline needs Node.js 26 or later, this is $version ($(command -v node))" >&2
	exit 1
fi
[ -d node_modules/vitest ] || npm ci --no-global --include=dev --ignore-scripts --loglevel=error >&2
