# Builds the documentation site, fails on a broken link, and keeps the site as an artifact.
# If the variable PUBLISH_SITE is `true`, it also publishes the site of the main branch to GitHub Pages.
name: docs
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  site:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ^26.6
      - run: npm install --global pnpm@12.31.0
      - run: pnpm install --frozen-lockfile
      # This test runs `pnpm docs:site` and `pnpm docs:api`, and checks every link in the site.
      - run: pnpm test apps/dashboard/test/site.long.test.ts
      - uses: actions/upload-artifact@v7
        with:
          name: site
          path: reports/site

  publish:
    if: vars.PUBLISH_SITE == 'true' && github.ref == 'refs/heads/main'
    needs: site
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    concurrency: pages
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: site
          path: site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site
      - id: deploy
        uses: actions/deploy-pages@v5
