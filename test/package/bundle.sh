#!/bin/sh
# Puts the daemon's several hundred modules into a few files: to find and read them one by one took a third of its
# start. Two files that tsc has written are replaced, the rest goes to dist/bundle. Packages that are loaded on demand
# stay outside. Without comments and white space V8 reads the rest in half the time.
set -e
set -- daemon/start-daemon=src/daemon/start-daemon.ts io/messaging-worker-thread=src/io/messaging-worker-thread.ts
# What is loaded on demand gets a name without a hash: a daemon that runs finds it after an upgrade too.
for module in daemon/command-line daemon/arbiter daemon/monitoring io/check-probe io/command-complaint \
  io/server-probe helpers/attribute-helpers helpers/monitor-helper helpers/node-helper helpers/resource-helper \
  helpers/standby-helper; do
  set -- "$@" "bundle/${module#*/}=src/$module.ts"
done
rm -rf dist/bundle
# As deep as every source file, so that paths from import.meta.url stay right.
exec node_modules/.bin/esbuild "$@" --outdir=dist --chunk-names='bundle/chunk-[hash]' --bundle --splitting \
  --format=esm --platform=node --target=node20 --external:execa --external:prom-client \
  --banner:js='import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' \
  --minify-whitespace --line-limit=160 --sourcemap --log-level=warning
