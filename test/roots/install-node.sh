#!/bin/sh
# Usage: install-node.sh PREFIX NODE_VERSION NPM_VERSION
# Installs Node.js and npm below a prefix, laid out as in the official archives.
set -eu
tools=$(dirname "$0")/../../src/tools
node=$("$tools/fetch-node.sh" "$2")
npm=$("$tools/fetch-package.sh" "npm@$3")
mkdir -p "$1/bin" "$1/lib/node_modules"
cp "$node/bin/node" "$1/bin/"
cp -R "$npm" "$1/lib/node_modules/npm"
for command in npm npx; do ln -s "../lib/node_modules/npm/bin/$command-cli.js" "$1/bin/$command"; done
