# SPDX-License-Identifier: Apache-2.0
# Builds a tag, pushes its images and charts, and drafts a release, which a maintainer signs and publishes. A manual run is
# a dry run, which pushes to a temporary registry instead. See docs/releasing.md.
name: Release
on:
  push:
    tags: ['v*']
  workflow_dispatch:
    inputs:
      skip-tests:
        description: Only check, build and push to the temporary registry
        type: boolean
permissions:
  contents: read
env:
  CRANE: github.com/google/go-containerregistry/cmd/crane@v0.22.1
jobs:
  preflight:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      pages: read
    outputs:
      site-url: ${{ steps.pages.outputs.base_url }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/configure-pages@v6
        id: pages
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - run: make release-preflight RELEASE_TAG="$RELEASE_TAG"
        env:
          RELEASE_TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
      - run: make lint
  test:
    needs: preflight
    if: ${{ !inputs.skip-tests }}
    uses: ./.github/workflows/pull-request.yaml
  test-full:
    needs: preflight
    if: ${{ !inputs.skip-tests }}
    uses: ./.github/workflows/nightly.yaml
    with:
      release: true
  build:
    needs: preflight
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: go install "$CRANE"
      - run: >-
          make release URL="$REPOSITORY_URL/releases/download/$GITHUB_REF_NAME"
          BUILD_IMAGE="node:24-bookworm-slim@$(crane digest node:24-bookworm-slim)"
          RUNTIME_IMAGE="debian:bookworm-slim@$(crane digest debian:bookworm-slim)"
        env:
          REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: dist
          overwrite: true
  publish:
    needs: [preflight, test, test-full, build]
    if: >-
      !cancelled() && needs.build.result == 'success' &&
      (inputs.skip-tests || (needs.test.result == 'success' && needs.test-full.result == 'success'))
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: go install "$CRANE"
      - uses: actions/download-artifact@v7
        with:
          name: dist
          path: dist
      - if: github.event_name != 'push'
        run: docker run --detach --publish 127.0.0.1:5000:5000 registry:3
      - run: make release-check
      - name: Push the images and charts
        run: |
          crane auth login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          tools/bin/node24 tools/release.ts push "$REGISTRY/$GITHUB_REPOSITORY" --docs-url "$SITE_URL"
        env:
          REGISTRY: ${{ github.event_name == 'push' && 'ghcr.io' || '127.0.0.1:5000' }}
          SITE_URL: ${{ needs.preflight.outputs.site-url }}
          GH_TOKEN: ${{ github.token }}
      - if: github.event_name == 'push'
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes dist/*
        env:
          GH_TOKEN: ${{ github.token }}
