#!/bin/sh
# Puts the daemon's several hundred modules into a few files, and compiles them: to find, read and parse them would
# be much of its start. prom-client stays outside: few clusters use it.
set -e
bundle() {
  node_modules/.bin/esbuild "$@" --bundle --platform=node --target=node20 --external:prom-client \
    --minify-whitespace --line-limit=160 --sourcemap --log-level=warning
}
rm -rf dist/bundle
# As deep as every source file, so that paths from import.meta.url stay right.
bundle daemon=src/daemon/command-line.ts messaging=src/io/messaging-worker-thread.ts \
  messaging-thread-start=src/io/messaging-thread-start.ts --external:./entities \
  --outdir=dist/bundle --out-extension:.js=.cjs --format=cjs \
  --define:import.meta.url=ownUrl --banner:js='"use strict"; const ownUrl = require("node:url").pathToFileURL(__filename).href;'
# In the place of xmldom's lib/entities.js, which takes 20 ms of each start to build the table for HTML. Agents speak XML.
node -p 'JSON.stringify({ XML_ENTITIES: require("@xmldom/xmldom/lib/entities").XML_ENTITIES })' >dist/bundle/entities.json
# A daemon of the release before loads these on demand, also when its files have been replaced while it runs.
for module in daemon/monitoring io/check-probe io/command-complaint io/server-probe helpers/attribute-helpers \
  helpers/monitor-helper helpers/node-helper helpers/resource-helper helpers/standby-helper; do
  echo "export * from \"../$module.js\";" >"dist/bundle/${module#*/}.js"
done
# In the place of the file that tsc has written.
bundle src/daemon/start-daemon.ts --outdir=dist/daemon --format=esm
# shellcheck disable=SC2046 # Several flags.
node $(sed -n '1s/.* -S node //p' dist/daemon/main.js) dist/daemon/precompile.js
