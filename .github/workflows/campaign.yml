name: Simulator campaign

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  campaign:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        work: [--faults 100000, --edits 10000]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .node-version
      # Each run gets seeds of its own. A failure prints the command that replays it.
      - run: npm run simulate -- ${{ matrix.work }} --from $((1000000000 + GITHUB_RUN_NUMBER * 10000))
