#!/bin/sh
# Usage: build.sh [--tests]
# Installs the dependencies if necessary, and runs build/main.ts.
set -e
cd "$(dirname "$0")/../.."
src/tools/setup.sh
exec node src/tools/build/main.ts "$@"
