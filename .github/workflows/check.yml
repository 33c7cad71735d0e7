# The gate, for each push. Nightly and Release run the whole check.
# A private repository pays for its minutes, so there the other jobs only run if you start the workflow yourself.
name: Check

on:
  pull_request:
  push:
    branches: ["**"]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          cache: gate
      - run: bash .ci/run
        env:
          # The cache of this workflow only keeps what is in this folder.
          CARGO_BUILD_BUILD_DIR: ${{ github.workspace }}/target
      - name: Keep the screenshots and sessions of failed tests
        if: failure()
        uses: actions/upload-artifact@v7.0.2
        with:
          path: test-results

  browser:
    name: all browser tests
    if: ${{ github.event_name == 'workflow_dispatch' || github.event.repository.visibility == 'public' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          cache: browser
      - run: cargo xtask test --strict chromium set-up build browser package stutter
      - name: Keep the screenshots and sessions of failed tests
        if: failure()
        uses: actions/upload-artifact@v7.0.2
        with:
          name: browser
          path: test-results

  readme:
    name: the README's commands on ${{ matrix.system }}
    if: ${{ github.event_name == 'workflow_dispatch' || github.event.repository.visibility == 'public' }}
    strategy:
      fail-fast: false
      matrix:
        system: [macos-15, windows-2025]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - run: rustup toolchain install
      - run: bash .ci/try-serve
      - if: ${{ !cancelled() }}
        run: cargo test --locked --no-fail-fast
