# The whole check without samples, and searches for faults. Only this workflow tries new seeds.
# It runs one night a week. A private repository pays for its minutes, so there you have to start it yourself.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    name: ${{ matrix.name }}
    if: ${{ github.event_name == 'workflow_dispatch' || github.event.repository.visibility == 'public' }}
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
            packages: etcd-server etcd-client webkit2gtk-driver xvfb orca xdotool dbus
          - name: install
            command: test cargo-install
          - name: advisories
            command: test --strict advisories
          - name: storms
            command: storm --seeds 20000 --from "$SEED"
          - name: chaos
            command: chaos --seeds 200 --from "$SEED"
          - name: fuzzing
            command: fuzz --runs 2000 --from "$SEED"
          - name: sweeps
            command: explore sweep
          - name: walks
            command: explore walk --seed "$SEED"
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          micromamba: true
          packages: ${{ matrix.packages }}
      - run: cargo xtask ${{ matrix.command }}
      - name: Keep the screenshots and sessions of failed tests
        if: failure()
        uses: actions/upload-artifact@v7.0.2
        with:
          name: ${{ matrix.name }}
          path: test-results

  links:
    name: links to other sites
    if: ${{ github.event_name == 'workflow_dispatch' || github.event.repository.visibility == 'public' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3.2.1
      - run: micromamba create --yes --prefix "$RUNNER_TEMP/lychee" --channel conda-forge lychee=0.23.0
      # Addresses with plain HTTP belong to the simulation.
      - name: Check the links
        env:
          GITHUB_TOKEN: ${{ github.token }}
        run: |
          "$RUNNER_TEMP/lychee/bin/lychee" --no-progress --scheme https --exclude-all-private --root-dir "$PWD" \
            --exclude '^https://k8s.io/examples/$' -- '*.md' NOTICE npm/README.md 'docs/**/*.md' 'content/**/*.md'

  transcripts:
    name: transcripts against kind and etcd
    if: ${{ github.event_name == 'workflow_dispatch' || github.event.repository.visibility == 'public' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    defaults:
      run:
        # Sets pipefail.
        shell: bash
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          micromamba: true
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

  comparisons:
    name: ${{ matrix.name }} beside the simulation
    if: ${{ github.event_name == 'workflow_dispatch' || github.event.repository.visibility == 'public' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    env:
      SEED: ${{ github.run_number }}00000
      KUBERNETES: v1.36.4
      ETCD: ${{ matrix.etcd }}
    defaults:
      run:
        # Sets pipefail.
        shell: bash
    strategy:
      fail-fast: false
      # Each comparison is WHAT:SEEDS:LEAST-PERCENT.
      matrix:
        include:
          - name: kubectl
            etcd: v3.6.11
            comparisons: kubectl:10:95 registry:3:70 describe:1:98 flags:1:98
          - name: etcd 3.5
            etcd: v3.5.30
            comparisons: etcdctl:20:98 drills:1:90 flags:1:98
          - name: etcd 3.6
            etcd: v3.6.11
            comparisons: etcdctl:20:97 drills:2:95
          - name: etcd 3.7
            etcd: v3.7.1
            comparisons: etcdctl:20:97 drills:1:95 flags:1:98
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          micromamba: true
      - name: Allow the user namespaces that the sandbox needs
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Download the releases that Kubarium simulates
        run: |
          mkdir "$RUNNER_TEMP/bin"
          cd "$RUNNER_TEMP/bin"
          curl -fsSL "https://github.com/etcd-io/etcd/releases/download/$ETCD/etcd-$ETCD-linux-amd64.tar.gz" |
            tar xz --strip-components=1
          for program in kubectl kubeadm kube-apiserver kube-controller-manager kube-scheduler; do
            curl -fsSLO "https://dl.k8s.io/release/$KUBERNETES/bin/linux/amd64/$program"
            chmod +x "$program"
          done
      - name: Compare
        run: |
          for comparison in ${{ matrix.comparisons }}; do
            IFS=: read -r what seeds least <<< "$comparison"
            cargo xtask replay --compare "$what" --from "$SEED" --seeds "$seeds" --at-least "$least" \
              --programs "$RUNNER_TEMP/bin" | tee "compare-$what.txt" || failed=1
          done
          exit "${failed:-0}"
      - name: Publish the scores
        if: ${{ !cancelled() }}
        run: grep --with-filename --after-context 20 '^total:' compare-*.txt | sed 's/^/    /' >> "$GITHUB_STEP_SUMMARY"
