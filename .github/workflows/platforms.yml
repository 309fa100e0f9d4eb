# Tests the packed packages on Bun, Deno, Jest, Next.js, and Node.js for Windows under Wine.
# Also runs the documented install commands with npm 11 and 12.
name: platforms
on:
  schedule:
    - cron: '43 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    # The Ubuntu 26.04 image does not include Conda, which installs micromamba below.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ^26.6
      - name: Install Wine and micromamba
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends wine wine64
          "$CONDA/bin/conda" create --yes --prefix "$RUNNER_TEMP/conda" --override-channels --channel conda-forge micromamba
          sudo ln -s "$RUNNER_TEMP/conda/bin/micromamba" /usr/local/bin/
      - run: npm install --global pnpm@12.31.0
      - run: pnpm install --frozen-lockfile
      - run: pnpm test:platforms --fail-on-skip --directory "$RUNNER_TEMP/platforms"
      - name: Print the logs of the members
        if: failure()
        run: tail -n 100 "$RUNNER_TEMP"/platforms/*/data/*.log
