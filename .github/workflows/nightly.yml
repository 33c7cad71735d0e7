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

  transcripts:
    name: transcripts against kind and etcd
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    defaults:
      run:
        # Sets pipefail.
        shell: bash
    steps:
      - uses: actions/checkout@v6.0.2
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - name: Allow the user namespaces that the sandbox needs
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Create a cluster of Kubernetes 1.36, and copy its kubectl
        run: |
          go run sigs.k8s.io/kind@v0.32.0 create cluster --wait 5m --kubeconfig "$RUNNER_TEMP/kind"
          mkdir "$RUNNER_TEMP/bin"
          docker cp --follow-link kind-control-plane:/usr/bin/kubectl "$RUNNER_TEMP/bin"
      - run: cargo xtask replay --kubeconfig "$RUNNER_TEMP/kind" --programs "$RUNNER_TEMP/bin" --at-least 70 | tee kind.txt
      - if: ${{ !cancelled() }}
        run: "cargo xtask replay --throwaway etcd:: --at-least 70 | tee etcd.txt"
      - name: Publish the scores
        if: ${{ !cancelled() }}
        run: grep --after-context 20 '^total:' kind.txt etcd.txt | sed 's/^/    /' >> "$GITHUB_STEP_SUMMARY"
