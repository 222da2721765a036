# SPDX-License-Identifier: Apache-2.0
name: Set up tools
description: Installs Node.js, Go, Helm, kind, the prerequisites of the tests and third-party test data. Docker and kubectl come with the runner.
inputs:
  stage: { default: '', description: The prefix of the stages whose own prerequisites to install too }
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 24
        cache: npm
    - uses: actions/setup-go@v7
      with:
        go-version: stable
        cache: false
    - uses: azure/setup-helm@v5
    - uses: helm/kind-action@v1
      with:
        install_only: true
    - shell: bash
      run: |
        node tools/ci/prerequisites.ts ${{ inputs.stage }}
        make conformance-data
        echo "CHROMIUM=$(command -v google-chrome)" >> "$GITHUB_ENV"
