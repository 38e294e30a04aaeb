#!/bin/sh
# Usage: with-node.sh COMMAND [ARGUMENT...]
# Runs a command with the Node.js that the packages ship first in PATH.
set -e
cd "$(dirname "$0")/../.."
version=$(cat .node-version)
# First, because it empties node_modules, where the download is kept.
src/tools/setup.sh
if [ "$(node --version)" != "v$version" ]; then
	directory=$(src/tools/fetch-node.sh "$version")
	PATH=$directory/bin:$PATH
fi
exec "$@"
