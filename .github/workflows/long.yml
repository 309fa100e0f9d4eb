# Runs every test at full size with a new seed, and every position of the sweeps.
# The log ends with the command that repeats each failure.
name: long
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        node: [22, 24]
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build earlier commits, so they need the full history.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
      # Root is needed to install tools, and for the tests that mount file systems or create network namespaces.
      - run: sudo git config --global --add safe.directory "$PWD"
      # The test of the container image does not pull its base image.
      - run: sudo buildah pull "$(sed -n 's/^ARG BASE=//p' apps/server/deploy/Dockerfile)"
      # The default seed changes only with the code. This one is new each night, and the same for all shards.
      - run: sudo env "PATH=$PATH" "RAFT_SEED=$((GITHUB_RUN_NUMBER * 10001))" .ci/run --long ${{ matrix.shard }}/8
