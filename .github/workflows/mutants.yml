# Checks that the merge gate's tests still detect each safety bug in tests/mutants.
name: mutants
on:
  schedule:
    - cron: '43 3 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ^26.6
      - run: npx -y pnpm@12.31.0 test:mutants --part ${{ matrix.part }}/4
