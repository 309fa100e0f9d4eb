name: ci
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-26]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade test builds an earlier commit, so it needs the full history.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: ^26.6
      - run: .ci/run

  # Most other tests need POSIX signals, file modes or shells.
  windows:
    runs-on: windows-2025
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ^26.6
      - run: npm install --global pnpm@12.31.0
      - run: pnpm install --frozen-lockfile
      - run: pnpm test --all packages/core packages/storage-memory packages/transport-memory
      - run: pnpm test tests/platforms/runtimes
