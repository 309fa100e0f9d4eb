# Tries new seeds in each simulator and in the random tests. The log ends with the command that repeats each failure.
name: search
on:
  schedule:
    - cron: '31 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  search:
    strategy:
      fail-fast: false
      matrix:
        arguments:
          - --level core --level node --level kv --level recovery --level operator --demand-coverage
          - --level node-versions --level node-tables --level rows --level constraints --level membership-versions --demand-coverage
          - --level node-careless --level membership-careless --level downtime --level retries --level tasks --demand-coverage
          - --level membership --level directory --level scratch --level memory --level checkpoints --level overload
          # These tests run on the real clock, so they need spare cores.
          - --level tests --level archive --workers 2
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build earlier commits, so they need the full history.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: ^26.6
      # Root is needed for the tests that mount file systems or create network namespaces.
      - run: sudo git config --global --add safe.directory "$PWD"
      - run: sudo env "PATH=$PATH" npx -y pnpm@12.31.0 test:search --minutes 120 ${{ matrix.arguments }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: search-${{ strategy.job-index }}
          path: |
            reports/search
            reports/archive
          if-no-files-found: ignore

  explore:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ^26.6
      - run: npx -y pnpm@12.31.0 explore --deep
