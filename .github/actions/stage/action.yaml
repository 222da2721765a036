# SPDX-License-Identifier: Apache-2.0
name: Run a test stage
description: Installs the tools, runs stages of a test tier as root, and uploads the reports of a failure.
inputs:
  tier: { required: true, description: full or extended }
  stage: { required: true, description: The prefix of the stage names }
  new-seeds: { required: true, description: Whether to derive the seeds from the run number }
runs:
  using: composite
  steps:
    - uses: ./.github/actions/setup
      with:
        stage: ${{ inputs.stage }}
    - if: inputs.new-seeds == 'true'
      shell: bash
      run: |
        echo "FIRST_SEED=$((GITHUB_RUN_NUMBER * 1000 + 1))" | tee -a "$GITHUB_ENV"
        echo "PROPERTY_SEED=$GITHUB_RUN_NUMBER" | tee -a "$GITHUB_ENV"
    # Some tests create memory cgroups, network namespaces and small file systems.
    - shell: bash
      run: |
        sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
        sudo --preserve-env env "PATH=$PATH" make test-${{ inputs.tier }} STAGE=${{ inputs.stage }}
    - uses: actions/upload-artifact@v7
      if: failure()
      with:
        name: reports-${{ inputs.stage }}
        path: .reports
        include-hidden-files: true
