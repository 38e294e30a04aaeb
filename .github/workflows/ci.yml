name: CI

on:
  push:
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: node:26-bookworm
      # The tests make namespaces, and overlays whose layers cannot be on the container's own overlay.
      options: --privileged --init --volume /tmp --volume /var/cache/paceline-tests --volume /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v4
        with:
          # The compatibility tests build the earlier releases.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run
