# Builds the documentation site, fails on a broken link, and keeps the site as an artifact.
name: docs
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  site:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: npm install --global pnpm@10.34.9
      - run: pnpm install --frozen-lockfile
      # This test runs `pnpm docs:site` and `pnpm docs:api`, and checks every link in the site.
      - run: pnpm test apps/dashboard/test/site.long.test.ts
      - uses: actions/upload-artifact@v4
        with:
          name: site
          path: reports/site
