# SPDX-License-Identifier: Apache-2.0
name: Pull request
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The compatibility tests check out earlier releases.
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: bash .ci/run
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: reports
          path: .reports
          include-hidden-files: true
