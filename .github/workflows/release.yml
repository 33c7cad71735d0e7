# For a tag such as v0.1.0: checks it, and drafts a release with the files of `cargo xtask release`.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/check.yml

  build:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    strategy:
      matrix:
        include:
          - system: ubuntu-24.04
          - system: ubuntu-24.04-arm
            options: --only-program
          - system: macos-15
            options: --only-program
    steps:
      - uses: actions/checkout@v6.0.2
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: cargo xtask release --tag "$GITHUB_REF_NAME" ${{ matrix.options }}
        env:
          KUBARIUM_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
      - uses: actions/upload-artifact@v7.0.1
        with:
          name: files-${{ matrix.system }}
          path: target/publish

  draft:
    needs: [check, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      actions: read
      contents: write
    env:
      GH_REPO: ${{ github.repository }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - run: gh run download "$GITHUB_RUN_ID" --pattern 'files-*'
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes files-*/*
