# Publishes the site to GitHub Pages. docs/hosting.md says how to enable it.
name: Pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: pages
  cancel-in-progress: false

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v6.0.2
        with:
          persist-credentials: false
      - id: pages
        uses: actions/configure-pages@v6.0.0
      - uses: actions/setup-node@v6.4.0
        with:
          node-version: 20.20.2
      - run: rustup toolchain install
      - name: Build the site
        env:
          # /REPOSITORY for the site of a project; empty for the site of an account, and with a custom domain.
          BASE_PATH: ${{ steps.pages.outputs.base_path }}
          KUBARIUM_ORIGIN: ${{ steps.pages.outputs.origin }}
        run: |
          cargo xtask dist --base "$BASE_PATH/"
          cp LICENSE NOTICE dist/
      - uses: actions/upload-pages-artifact@v5.0.0
        with:
          path: dist

  deploy:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5.0.0
