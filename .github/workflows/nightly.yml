# Proves everything that a check only samples, and tries new seeds.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    env:
      # No night repeats the seeds of another.
      SEED: ${{ github.run_number }}00000
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: everything
            command: test --all --strict --seed "$SEED"
            packages: etcd-server etcd-client webkit2gtk-driver xvfb
          - name: install
            command: test cargo-install
          - name: storms
            command: storm --seeds 20000 --from "$SEED"
          - name: chaos
            command: chaos --seeds 200 --from "$SEED"
          - name: fuzzing
            command: fuzz --runs 2000 --from "$SEED"
    steps:
      - uses: actions/checkout@v6.0.2
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          packages: ${{ matrix.packages }}
      - run: cargo xtask ${{ matrix.command }}
      - name: Keep the logs of the steps and the screenshots of failed tests
        if: failure()
        uses: actions/upload-artifact@v7.0.1
        with:
          name: ${{ matrix.name }}
          path: |
            target/steps
            test-results
