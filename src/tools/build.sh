#!/bin/sh
# Usage: build.sh [--tests]
# Runs build/main.ts. Node.js 20 cannot run TypeScript, so esbuild translates it first.
set -e
cd "$(dirname "$0")/../.."
src/tools/setup.sh
# Three levels below the checkout, as checkout.ts expects.
builder=node_modules/.cache/paceline/build.mjs
node_modules/.bin/esbuild src/tools/build/main.ts --bundle --packages=external --platform=node --format=esm \
	--log-level=warning --outfile=$builder
exec node $builder "$@"
