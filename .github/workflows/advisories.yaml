# SPDX-License-Identifier: Apache-2.0
# Users cannot patch a bundled dependency, so this workflow fails when main or the latest release needs an update.
name: Advisories
on:
  schedule:
    - cron: '43 3 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        subject: [source, release]
    env:
      SBOM: .reports/${{ matrix.subject }}.cdx.json
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - if: matrix.subject == 'source'
        run: make sbom
      - if: matrix.subject == 'release'
        name: Download the SBOM of the latest release, if there is one
        run: |
          mkdir -p .reports
          tag=$(gh release list --json tagName,isLatest --jq '.[] | select(.isLatest) | .tagName')
          [ -z "$tag" ] || gh release download "$tag" --pattern '*.cdx.json' --output "$SBOM"
        env:
          GH_TOKEN: ${{ github.token }}
      - if: matrix.subject == 'source' || hashFiles(env.SBOM) != ''
        uses: anchore/scan-action@v7.4.0
        with:
          sbom: ${{ env.SBOM }}
          severity-cutoff: medium
          only-fixed: true
          output-format: table
