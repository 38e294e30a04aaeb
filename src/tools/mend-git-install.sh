#!/bin/sh
# `npm install -g git+…` installs the clone's dependencies with --global still set. That leaves a link to the
# temporary clone where the package is then unpacked, so the package is deleted with the clone
# (https://github.com/npm/cli/issues/3692). Replacing the link with a directory avoids this.
set -e
case $PWD in
*/_cacache/tmp/*)
  place=$(npm root --global)/paceline
  if [ -L "$place" ] && [ "$(readlink -f "$place")" = "$(readlink -f .)" ]; then
    rm "$place"
    mkdir "$place"
  fi
  ;;
esac
