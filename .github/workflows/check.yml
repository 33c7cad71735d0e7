# The quick check for pull requests, and the whole check for main. rust-toolchain.toml pins the version of Rust.
name: Check

on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  quick:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    env:
      # Nothing is built twice or debugged here.
      CARGO_INCREMENTAL: 0
      CARGO_PROFILE_DEV_DEBUG: 0
    steps:
      - uses: actions/checkout@v6.0.2
        with:
          persist-credentials: false
      - run: rustup toolchain install
      - run: cargo xtask check

  whole:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      # The runner's own browser, so that the check installs no system package.
      CHROMIUM: /usr/bin/google-chrome
    steps:
      - uses: actions/checkout@v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6.4.0
        with:
          node-version: 20.20.2
      - run: rustup toolchain install
      - run: .ci/run
      - run: cargo xtask test cargo-install
      - name: Keep the logs of the steps and the screenshots of failed tests
        if: failure()
        uses: actions/upload-artifact@v7.0.1
        with:
          name: check
          path: |
            target/steps
            test-results
