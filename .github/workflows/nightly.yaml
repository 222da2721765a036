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
            slow-unit,
            conformance,
            sim,
            mutants,
            processes,
            memory-limits,
            mixed-versions,
            package,
            source-build,
            arm64,
            compose,
            release,
            kind,
          ]
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The compatibility tests check out earlier releases.
          persist-credentials: false
      - uses: ./.github/actions/setup
      - if: matrix.stage == 'source-build'
        run: sudo apt-get update && sudo apt-get install --yes libzstd-dev
      - if: matrix.stage == 'conformance' || matrix.stage == 'slow-unit'
        run: make conformance-data
      - run: make test-full STAGE=${{ matrix.stage }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: reports-${{ matrix.stage }}
          path: .reports
          include-hidden-files: true
