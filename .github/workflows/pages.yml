# Publishes the site to GitHub Pages after a green check of main. docs/hosting.md says how to enable it.
name: Pages

on:
  workflow_run:
    workflows: [Check]
    types: [completed]
    branches: [main]

permissions:
  contents: read

concurrency:
  group: pages
  cancel-in-progress: false

jobs:
  build:
    # The branch of a pull request from a fork can be called main too.
    if: github.event.workflow_run.conclusion == 'success' && github.event.workflow_run.event != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v6.0.2
        with:
          persist-credentials: false
          ref: ${{ github.event.workflow_run.head_sha }}
      - id: pages
        uses: actions/configure-pages@v6.0.0
      - uses: ./.github/actions/prepare
      - name: Build the site
        env:
          # /REPOSITORY for the site of a project; empty for the site of an account, and with a custom domain.
          BASE_PATH: ${{ steps.pages.outputs.base_path }}
          KUBARIUM_ORIGIN: ${{ steps.pages.outputs.origin }}
          KUBARIUM_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
        run: |
          cargo xtask dist --base "$BASE_PATH/"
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
