# SPDX-License-Identifier: Apache-2.0
# Builds the artifacts of a tag into a draft release. A maintainer signs and publishes them: see docs/releasing.md.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/pull-request.yaml
  test-full:
    uses: ./.github/workflows/nightly.yaml
  build:
    needs: [test, test-full]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: mamba-org/setup-micromamba@v2
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: go install github.com/google/go-containerregistry/cmd/crane@v0.22.1
      - run: >-
          make release URL="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME"
          BUILD_IMAGE="node:24-bookworm-slim@$(crane digest node:24-bookworm-slim)"
          RUNTIME_IMAGE="debian:bookworm-slim@$(crane digest debian:bookworm-slim)"
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes dist/*
        env:
          GH_TOKEN: ${{ github.token }}
