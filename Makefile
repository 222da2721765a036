# SPDX-License-Identifier: Apache-2.0
# Requires a POSIX system with Node.js 20.11 or newer, npm and make. Everything else is installed under this directory.
NODE := tools/bin/node24
STAMP := node_modules/.installed
SHELL := /bin/sh
# STAGE, RESUME and BASE_PORT are read from the command line only, because other tools use environment variables with these names.
stage = $(if $(findstring command,$(origin STAGE)),$(STAGE)) $(if $(findstring command,$(origin RESUME)),--resume)

.DEFAULT_GOAL := help
.PHONY: help binding up lint test test-changed test-integration test-full test-extended verify fix e2e processes sim guards conformance-data docs images package krew release release-preflight release-check sbom clean

help: ## List the targets
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | awk -F ':.*## ' '{ printf "  make %-17s %s\n", $$1, $$2 }'

up: binding ## Start three local nodes and create a link; Ctrl-C stops them; BASE_PORT=8400 for other ports
	@$(NODE) tools/up.ts $(if $(findstring command,$(origin BASE_PORT)),$(BASE_PORT))

lint: $(STAMP) ## Check formatting, lint rules, generated files and unused code; STAGE=name
	@$(NODE) tools/run-tests.ts lint $(stage)

test: binding ## Run the type check, unit tests and a three-node cluster; STAGE=name selects stages
	@$(NODE) tools/run-tests.ts quick $(stage)

test-changed: binding ## Run the type check and the unit tests that uncommitted changes affect; SINCE=commit
	@$(NODE) tools/run-tests.ts changed

test-integration: binding ## Test the tools, and test with S3 servers, Helm, earlier releases, Chromium and kind; STAGE=name
	@$(NODE) tools/run-tests.ts integration $(stage)

test-full: binding ## Run the remaining tests of a release; STAGE=name, FIRST_SEED=1, RESUME=1 skips those that have passed
	@$(NODE) tools/run-tests.ts full $(stage)

test-extended: binding ## Run soak tests, source and emulated builds, and very large data sets; STAGE=name
	@$(NODE) tools/run-tests.ts extended $(stage)

verify: binding ## Run the static checks and the unit tests
	@$(NODE) tools/run-tests.ts verify

fix: $(STAMP) ## Regenerate files, apply lint fixes and format
	@$(NODE) tools/fix.ts

e2e: $(STAMP) ## Run the Kubernetes scenarios on kind; LEVEL=smoke, full or soak
	@LEVEL=$(or $(LEVEL),smoke) $(NODE) tools/run-tests.ts full kind

processes: binding ## Run the scenarios on local node processes
	@$(NODE) tools/run-tests.ts full processes

sim: $(STAMP) ## Run the full tier's simulations and the mutants
	@$(NODE) tools/run-tests.ts full sim
	@$(NODE) tools/run-tests.ts full mutants

guards: binding ## Disable a sample of guards, and report how many the tests catch; GUARDS="--sample SEED:COUNT"
	@$(NODE) tools/guards/main.ts $(GUARDS)

conformance-data: ## Download the third-party data that some tests need
	@tools/ci/conformance-data.sh "$${CONFORMANCE_DATA:-.data/conformance}"

# URL is where the site will be published. Without it, the site works at the root of any host.
docs: $(STAMP) tools/site/$(STAMP) ## Build the documentation site in dist/docs; URL=https://…
	@$(NODE) tools/site/main.ts $(if $(URL),'$(URL)')

# The tag of the images shortlink/node and shortlink/operator.
TAG ?= dev
# Development builds append the commit to their version, along with a checksum of any uncommitted changes.
RELEASE = $(shell sed -n 's/^  "version": "\(.*\)",/\1/p' package.json)
REVISION = $(shell git describe --always --exclude='*' --abbrev=40 --dirty=.$$(git diff HEAD | cksum | cut -d ' ' -f 1) 2>/dev/null || echo unknown)
IMAGE_ARGS = --build-arg VERSION=$(RELEASE)$(if $(findstring -,$(RELEASE)),+$(REVISION)) --build-arg REVISION=$(REVISION) \
  $(if $(BINDING_BUILD),--build-arg BINDING_BUILD=$(BINDING_BUILD))

# Docker 20.10 does not enable BuildKit by default.
images: export DOCKER_BUILDKIT = 1
images: ## Build shortlink/node and shortlink/operator with Docker; TAG=dev, DOCKER_FLAGS for docker build
	docker build $(DOCKER_FLAGS) $(IMAGE_ARGS) --target node --tag shortlink/node:$(TAG) .
	docker build $(DOCKER_FLAGS) $(IMAGE_ARGS) --target operator --tag shortlink/operator:$(TAG) .

# PLATFORMS lists the platforms whose pinned Node.js is included, by default only this machine's. BINDINGS is a directory of
# custom builds of the RocksDB binding. Its subdirectories (linux-x64, linux-arm64) replace npm's prebuilt bindings.
package: binding ## Build dist/shortlink-platform-VERSION.tgz for npm; PLATFORMS="linux-x64 linux-arm64", BINDINGS=folder
	@$(NODE) tools/package.ts --pack $(if $(PLATFORMS),--platforms '$(PLATFORMS)') $(if $(BINDINGS),--bindings '$(BINDINGS)')

# URL is where the archives will be published. Without it, the manifest works only with `kubectl krew install --archive`.
krew: $(STAMP) ## Build the krew archives and manifest of kubectl-shortlink in dist/; PLATFORMS, URL=https://…
	@$(NODE) tools/krew.ts $(if $(PLATFORMS),--platforms '$(PLATFORMS)') $(if $(URL),--url '$(URL)')

release-preflight: $(STAMP) ## Check the version, changelog and Node.js pins before a release; RELEASE_TAG=vVERSION
	@$(NODE) tools/release.ts preflight $(if $(RELEASE_TAG),'$(RELEASE_TAG)')

release-check: $(STAMP) ## Verify the release artifacts in dist/, and rehearse npm publish
	@$(NODE) tools/release.ts check
	@for file in dist/shortlink-platform-*.tgz dist/shortlink-client-*.tgz; do \
	  npm publish --dry-run --offline --tag dry-run --loglevel warn "./$$file" || exit; done

sbom: $(STAMP) ## Write the SBOM of the bundled npm packages and Node.js to .reports/source.cdx.json
	@$(NODE) tools/release.ts sbom

release: $(STAMP) ## Build all release artifacts in dist/; see docs/releasing.md
	@$(NODE) tools/release.ts build $(if $(BINDINGS),--bindings '$(BINDINGS)') \
	  $(if $(BUILD_IMAGE),--build-image '$(BUILD_IMAGE)') $(if $(RUNTIME_IMAGE),--runtime-image '$(RUNTIME_IMAGE)')

clean: ## Remove dependencies, build output and the data of make up
	rm -rf node_modules .reports .data dist lib lib.part .binding tools/site/node_modules tools/site/dist

# Compiles RocksDB if the installed binding does not load.
binding: $(STAMP)
	@tools/binding/ensure.sh

$(STAMP): package.json package-lock.json $(wildcard */package.json)
	@tools/bin/install
	@touch $@

tools/site/$(STAMP): tools/site/package.json tools/site/package-lock.json
	@cd tools/site && ../bin/install
	@touch $@
