# Maintains a pull request that bumps the versions. Merging it publishes the packages with provenance.
# Each package's trusted publisher on npm refers to this file by name. .changeset/README.md describes the setup.
name: release
on:
  push:
    branches: [main]

concurrency: release

permissions:
  contents: read

jobs:
  # All jobs check out the commit that was pushed. A flaky test or an unexpected skip prevents the release.
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: ^26.6
      # Root is needed to install tools, and for the tests that mount file systems or create network namespaces.
      - run: sudo git config --global --add safe.directory "$PWD"
      - run: sudo env "PATH=$PATH" .ci/run --strict-skips

  long:
    uses: ./.github/workflows/long.yml

  release:
    needs: [gate, long]
    permissions:
      contents: write
      pull-requests: write
      id-token: write # for trusted publishing and provenance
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
      # Optional: for packages without a trusted publisher. `registry-url` of setup-node would also configure a missing token.
      - name: Store the npm token
        run: |
          registry=${NPM_REGISTRY#*:}
          if [ -n "$NPM_TOKEN" ]; then pnpm config set "${registry%/}/:_authToken" "$NPM_TOKEN"; fi
        env:
          NPM_REGISTRY: ${{ vars.NPM_REGISTRY }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
      # The action learns which tags to push from the file in CHANGESETS_OUTPUT, so `pnpm release` must pass that variable on.
      - uses: changesets/action@v2
        with:
          version-script: pnpm changeset version
          publish-script: pnpm release ${{ vars.NPM_REGISTRY }}
          github-token: ${{ secrets.GITHUB_TOKEN }}
        env:
          NPM_CONFIG_PROVENANCE: 'true'
