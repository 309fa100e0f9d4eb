# Maintains a pull request that bumps the versions. Merging it publishes the packages with provenance.
name: release
on:
  push:
    branches: [main]

concurrency: release

permissions:
  contents: write
  pull-requests: write
  id-token: write

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: npm install --global pnpm@10.34.9
      - run: pnpm install --frozen-lockfile
      - run: .ci/run
      - uses: changesets/action@v1
        with:
          version: pnpm changeset version
          publish: pnpm release ${{ vars.NPM_REGISTRY }}
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          NPM_CONFIG_PROVENANCE: 'true'
