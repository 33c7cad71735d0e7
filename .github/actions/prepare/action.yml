name: Prepare
description: Installs what `cargo xtask` needs, and restores the compiled dependencies. rust-toolchain.toml pins Rust.

inputs:
  cache:
    description: The name of the cache. Without one, everything is compiled from its source.
    required: false
  micromamba:
    description: Whether to install micromamba, which `cargo xtask replay` and some steps of the whole check need.
    default: "false"
  packages:
    description: Packages to install with apt-get.
    required: false

runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7.2.0
      with:
        node-version: 26.15.1
    - if: inputs.micromamba == 'true'
      uses: mamba-org/setup-micromamba@v3.2.1
    - shell: bash
      # Nothing is built twice here, and the runner has a browser.
      run: |
        rustup toolchain install
        printf '%s\n' CARGO_INCREMENTAL=0 CHROMIUM=/usr/bin/google-chrome >> "$GITHUB_ENV"
    - if: inputs.packages
      shell: bash
      run: sudo apt-get update && sudo apt-get install --yes ${{ inputs.packages }}
    - if: inputs.cache
      uses: Swatinem/rust-cache@v2.9.3
      with:
        shared-key: ${{ inputs.cache }}
