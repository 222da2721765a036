# SPDX-License-Identifier: Apache-2.0
# Builds two images: `docker build --target node .` and `docker build --target operator .`. `make images` builds both.
# Every RUN step executes on the builder's architecture, and the final stages only copy files. Any machine can therefore build
# for both amd64 and arm64 (`--platform`).
#
# BUILD_IMAGE provides Node.js and npm. RUNTIME_IMAGE selects the Debian release whose packages supply the images' system files.
# Both may be pinned to a digest. VERSION, REVISION and BUILD become labels, and BUILD distinguishes releases from `local` builds.
# In a development build, `--version` also prints REVISION.
ARG BUILD_IMAGE=node:24-bookworm-slim
ARG RUNTIME_IMAGE=debian:bookworm-slim

# Copies only the package manifests, so that the layers built on this stage stay cached until a dependency changes.
FROM --platform=$BUILDPLATFORM ${BUILD_IMAGE} AS packages
WORKDIR /opt/shortlink
COPY package.json package-lock.json ./
COPY api/package.json api/
COPY client/package.json client/
COPY common/package.json common/
COPY console/package.json console/
COPY importer/package.json importer/
COPY proto/package.json proto/
COPY node/package.json node/
COPY operator/package.json operator/
COPY e2e/package.json e2e/
COPY bench/package.json bench/
COPY tools/package.json tools/

FROM packages AS program
ARG TARGETARCH
COPY tools/image/install-program.sh tools/image/lock-program.ts /tmp/
RUN sh /tmp/install-program.sh "$TARGETARCH" /program

FROM --platform=$BUILDPLATFORM ${RUNTIME_IMAGE} AS debian
ARG TARGETARCH
COPY tools/image/debian-root.sh /tmp/
RUN sh /tmp/debian-root.sh "$TARGETARCH" /root-of-image

# Compiles RocksDB, unless npm's prebuilt binding is suitable or .binding contains a build from tools/binding/build.sh.
# BINDING_BUILD=always forces compilation.
FROM packages AS binding-build
ARG TARGETARCH
ARG BINDING_BUILD=auto
COPY tools/binding tools/binding
# .binding is optional. COPY accepts a pattern that matches nothing as long as another source, here LICENSE, exists.
COPY LICENSE .bindin[g] /tmp/given/
RUN --mount=type=cache,id=shortlink-binding,target=/cache BINDING_CACHE=/cache tools/binding/in-docker.sh "$TARGETARCH" /tmp/given /binding

# `docker build --target binding --output DIR .` exports the result.
FROM scratch AS binding
COPY --from=binding-build /binding /

# The workspace `console` provides the bundler.
FROM packages AS modules
RUN npm ci --ignore-scripts --no-audit --no-fund \
  --workspace=api --workspace=client --workspace=common --workspace=console --workspace=importer --workspace=proto --workspace=node --workspace=operator

FROM modules AS rocksdb
ARG TARGETARCH
COPY --from=binding-build /binding /tmp/binding
COPY tools/image/place-binding.sh /tmp/
RUN sh /tmp/place-binding.sh "$TARGETARCH" /tmp/binding /out/rocksdb

FROM modules AS sources
COPY tsconfig.base.json ./
COPY tools/image tools/image
COPY common common
COPY proto proto

FROM sources AS node-bundles
COPY api api
COPY client client
COPY console console
COPY importer importer
COPY docs/team-setup.md docs/
COPY node node
RUN node tools/image/write-bundles.ts node /out

FROM sources AS operator-bundle
COPY operator operator
RUN node tools/image/write-bundles.ts operator /out

FROM --platform=$BUILDPLATFORM ${BUILD_IMAGE} AS node-cache
ARG BUILDARCH
ARG TARGETARCH
WORKDIR /opt/shortlink
COPY --from=program /program /
COPY --from=rocksdb /out ./
COPY --from=node-bundles /out ./
COPY tools/image/shortlink /usr/local/bin/
COPY tools/image/warm-node.sh /tmp/
ENV NODE_COMPILE_CACHE=/opt/shortlink/.compile-cache
RUN install -d -o 1000 -g 1000 .compile-cache /data /backups
USER 1000:1000
# Starting a node verifies the image and fills the compile cache. V8's cache is architecture-specific, so
# cross-built images skip this step.
RUN [ "$BUILDARCH" != "$TARGETARCH" ] || sh /tmp/warm-node.sh

FROM packages AS revision
ARG REVISION=unknown
RUN echo "$REVISION" > REVISION

FROM scratch AS runtime
COPY --from=debian /root-of-image /
COPY --from=program /program /
ENV PATH=/usr/local/bin:/usr/bin:/bin NODE_ENV=production
WORKDIR /opt/shortlink

FROM runtime AS node
ARG VERSION=0.12.0-dev
ARG REVISION=unknown
ARG BUILD=local
LABEL org.opencontainers.image.title="shortlink node" \
      org.opencontainers.image.description="Storage node and command line of the short-link platform" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      dev.shortlink.build="${BUILD}"
ENV NODE_COMPILE_CACHE=/opt/shortlink/.compile-cache SHORTLINK_API=http://127.0.0.1:8081 MALLOC_ARENA_MAX=2 \
  MALLOC_MMAP_THRESHOLD_=262144 MALLOC_TRIM_THRESHOLD_=2097152
COPY LICENSE ./
COPY --from=rocksdb /out ./
COPY --from=node-bundles /out ./
COPY tools/image/shortlink tools/image/shortlink-single /usr/local/bin/
COPY --from=node-cache --chown=1000:1000 /data /data
# A new volume takes the owner of its mount point.
COPY --from=node-cache --chown=1000:1000 /backups /var/backups
COPY --from=node-cache --chown=1000:1000 /opt/shortlink/.compile-cache .compile-cache
COPY --from=revision /opt/shortlink/REVISION ./
USER 1000:1000
EXPOSE 8080 8081 8082 8083 8084 8085 8086 8087 9090
VOLUME /data
ENTRYPOINT ["shortlink"]
CMD ["--help"]

FROM runtime AS operator
ARG VERSION=0.12.0-dev
ARG REVISION=unknown
ARG BUILD=local
LABEL org.opencontainers.image.title="shortlink operator" \
      org.opencontainers.image.description="Kubernetes operator of the short-link platform" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      dev.shortlink.build="${BUILD}"
COPY LICENSE ./
COPY --from=operator-bundle /out ./
COPY --from=revision /opt/shortlink/REVISION ./
USER 1000:1000
ENTRYPOINT ["node", "--disable-warning=ExperimentalWarning", "--import", "/opt/shortlink/operator/end-on-signal.mjs", "/opt/shortlink/operator/main.mjs"]
