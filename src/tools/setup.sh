#!/bin/sh
# Installs the dependencies if they are missing. Skips the `prepare` script, which would build.
set -e
cd "$(dirname "$0")/../.."
[ -d node_modules/vitest ] || npm ci --no-global --include=dev --ignore-scripts --loglevel=error >&2
