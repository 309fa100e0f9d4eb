# Maintains a pull request that bumps the versions. Merging it publishes the packages with provenance.
# Each package's trusted publisher on npm refers to this file by name. .changeset/README.md describes the setup.
name: release
on:
  push:
    branches: [main]

concurrency: release

permissions:
  contents: write
  pull-requests: write
  id-token: write # for trusted publishing and provenance

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: ^26.6
      - run: npm install --global pnpm@12.31.0
      - run: pnpm install --frozen-lockfile
      - run: .ci/run
      # The merge gate leaves out this check of the tarballs.
      - run: pnpm exec node scripts/check-packages.mjs
      - uses: changesets/action@v1
        with:
          version: pnpm changeset version
          publish: pnpm release ${{ vars.NPM_REGISTRY }}
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          # Optional: npm tries trusted publishing first, and uses the token for packages without a trusted publisher.
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
          NPM_CONFIG_PROVENANCE: 'true'
