# For a tag such as v0.7.0: checks it, and drafts a release with the files of `cargo xtask release`.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  KUBARIUM_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          micromamba: true
          packages: etcd-server etcd-client webkit2gtk-driver xvfb orca xdotool dbus
      - run: cargo xtask test --strict

  program:
    runs-on: ${{ matrix.system }}
    # A program that is linked on the runner itself needs its glibc, which is newer than that of many users.
    container: ${{ matrix.container }}
    # A failure on macOS only leaves its archive out of the draft.
    continue-on-error: ${{ !matrix.container }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - system: ubuntu-24.04
            container: rust:1-bookworm
          - system: ubuntu-24.04-arm
            container: rust:1-bookworm
          - system: macos-15
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - name: Let git name the commit for `kubarium --version`, although the checkout belongs to another user
        if: matrix.container
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: cargo xtask release --tag "$GITHUB_REF_NAME" --only-program
      - name: Check that the glibc of Ubuntu 22.04 is enough
        if: runner.os == 'Linux'
        run: .ci/check-glibc target/release/kubarium 2.35
      - uses: actions/upload-artifact@v7.0.2
        with:
          name: files-${{ matrix.system }}
          path: target/publish

  site:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: cargo xtask release --tag "$GITHUB_REF_NAME"
      - name: Keep the site and the npm package, but not the program, which needs the runner's glibc
        uses: actions/upload-artifact@v7.0.2
        with:
          name: files-site
          path: |
            target/publish/*-site.tar.gz*
            target/publish/*.tgz*

  draft:
    needs: [check, program, site]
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
