# The steps of `cargo xtask test`, in parallel jobs.
name: Check

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: lints
            steps: format scripts clippy tidy deny
          - name: tests
            steps: tests
          - name: program
            steps: real-etcd clients labs
            packages: etcd-server etcd-client
          - name: site
            steps: set-up chromium build size browser package first-answer stutter lighthouse
          - name: local-site
            steps: set-up chromium trunk
          - name: native-and-wasm
            steps: set-up chromium build parity install
    steps:
      - uses: actions/checkout@v6.0.2
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          cache: ${{ matrix.name }}
          packages: ${{ matrix.packages }}
      - run: cargo xtask test --strict ${{ matrix.steps }}
      - name: Keep the logs of the steps and the screenshots of failed tests
        if: failure()
        uses: actions/upload-artifact@v7.0.1
        with:
          name: ${{ matrix.name }}
          path: |
            target/steps
            test-results

  macos:
    if: github.event_name == 'pull_request'
    runs-on: macos-15
    timeout-minutes: 45
    defaults:
      run:
        # Sets pipefail.
        shell: bash
    steps:
      - uses: actions/checkout@v6.0.2
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          cache: macos
      - run: cargo build --locked --package xtask --package kubarium-cli
      - name: Run a script in each kind of cluster, and start a server
        run: |
          echo 'etcdctl put greeting hello; etcdctl get greeting' | target/debug/kubarium run - | grep hello
          echo 'kubectl get nodes' | target/debug/kubarium run --kubernetes - | grep controlplane
          target/debug/kubarium up -- true
