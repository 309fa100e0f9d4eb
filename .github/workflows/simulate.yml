# Runs thousands of new seeds in each simulator. A failure prints the command that reproduces it.
name: simulate
on:
  schedule:
    - cron: '31 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  simulate:
    strategy:
      fail-fast: false
      matrix:
        arguments:
          - --level core --seeds 20000 --demand-coverage
          - --level node --seeds 3000 --demand-coverage
          - --level node --seeds 1000 --checkpoints
          - --level membership --seeds 2000
          - --level recovery --seeds 500 --demand-coverage
          - --level directory --seeds 1000
          - --level scratch --seeds 1000
          - --level memory --seeds 1000
          - --level node-versions --seeds 1000 --demand-coverage
          - --level node-tables --seeds 1000 --demand-coverage
          - --level node-edits --seeds 1000
          - --level rows --seeds 1000 --demand-coverage
          - --level membership-versions --seeds 500 --demand-coverage
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npx -y pnpm@10.34.9 simulate ${{ matrix.arguments }} --from $((GITHUB_RUN_NUMBER * 20000))
