#!/bin/sh
# Usage: with-node.sh shipped|oldest COMMAND [ARGUMENT...]
# Runs a command with the Node.js that the packages ship, or the oldest supported one, first in PATH.
set -e
cd "$(dirname "$0")/../.."
case $1 in
shipped) version=$(cat .node-version) ;;
oldest) version=$(node -p 'require("./package.json").engines.node.replace(">=", "")') ;;
*) echo "usage: with-node.sh shipped|oldest COMMAND [ARGUMENT...]" >&2 && exit 2 ;;
esac
shift
# First, because it empties node_modules, where the download is kept.
src/tools/setup.sh
if [ "$(node --version)" != "v$version" ]; then
	directory=$(src/tools/fetch-node.sh "$version")
	PATH=$directory/bin:$PATH
fi
exec "$@"
