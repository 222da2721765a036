# SPDX-License-Identifier: Apache-2.0
name: Nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  test-full:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        stage:
          [
            mutants,
            lives,
            sim,
            kind,
            processes,
            memory-limits,
            incidents,
            costs,
            mixed-versions,
            package,
            compose,
            conformance,
            slow-unit,
          ]
        tier: [full]
        include:
          - { tier: extended, stage: source-build }
          - { tier: extended, stage: arm64 }
          - { tier: extended, stage: release }
          - { tier: extended, stage: large-export }
          - { tier: extended, stage: soak-sim }
          - { tier: extended, stage: soak-faults }
          - { tier: extended, stage: soak-partition }
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The compatibility tests check out earlier releases.
          persist-credentials: false
      - uses: ./.github/actions/setup
      - if: matrix.stage == 'source-build'
        run: sudo apt-get update && sudo apt-get install --yes libzstd-dev
      - if: matrix.stage == 'processes'
        run: sudo apt-get install --yes redis-server tcl
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Choose new seeds
        run: |
          echo "FIRST_SEED=$((GITHUB_RUN_NUMBER * 1000 + 1))" | tee -a "$GITHUB_ENV"
          echo "PROPERTY_SEED=$GITHUB_RUN_NUMBER" | tee -a "$GITHUB_ENV"
      # Some tests create memory cgroups, network namespaces and small file systems.
      - run: sudo --preserve-env env "PATH=$PATH" make test-${{ matrix.tier }} STAGE=${{ matrix.stage }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: reports-${{ matrix.stage }}
          path: .reports
          include-hidden-files: true
