# Builds the site, tries that folder, and publishes it to GitHub Pages. docs/hosting.md says how to enable it.
#
# It does not wait for the workflow Check, whose failures only report. Pages takes the commit of a run as the version of
# the site, so a run that another workflow starts could publish one commit under the name of a later one.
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
    timeout-minutes: 90
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - id: pages
        uses: actions/configure-pages@v6.0.0
      - uses: ./.github/actions/prepare
      # Cargo and xtask compare the times of files, which a checkout renews. The cache's key covers the content of these
      # files, so they can have a fixed time. That is only safe without `restore-keys`.
      - name: Identify the code
        id: code
        run: |
          code=(Cargo.* rust-toolchain.toml .cargo crates lib src js xtask tests/sample style/tokens.css content/{images,components.md,glossary.md,moved.txt})
          echo "hash=$(git ls-files --stage "${code[@]}" | git hash-object --stdin)" >> "$GITHUB_OUTPUT"
          find "${code[@]}" -exec touch --date 2020-01-01 {} +
      - uses: actions/cache@v6.1.0
        with:
          key: pages-${{ steps.code.outputs.hash }}
          path: |
            ~/.cargo/registry
            target
      - name: Build the site
        env:
          # /REPOSITORY for the site of a project; empty for the site of an account, and with a custom domain.
          BASE_PATH: ${{ steps.pages.outputs.base_path }}
          KUBARIUM_ORIGIN: ${{ steps.pages.outputs.origin }}
          KUBARIUM_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
          # A folder of the repository with your own Markdown, on which the site then opens.
          NOTES: ${{ vars.KUBARIUM_NOTES }}
        run: |
          cargo xtask dist --base "$BASE_PATH/" ${NOTES:+--notes "$NOTES"}
      - name: Try it under its path
        env:
          BASE_PATH: ${{ steps.pages.outputs.base_path }}
        run: |
          cargo xtask smoke --base "$BASE_PATH/"
      - uses: actions/upload-pages-artifact@v5.0.1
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
        uses: actions/deploy-pages@v5.0.1
