#!/bin/sh
# `npm install -g git+…` installs the clone's own dependencies with --global still in force, and that
# puts a link to the temporary clone where the package is unpacked next: all is lost with the clone
# (https://github.com/npm/cli/issues/3692). A directory in its place is all that npm needs.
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
