#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Usage: conformance-data.sh DIRECTORY
# Downloads the Raft test scripts of etcd and the histories of Porcupine, with their licenses, labelled user agents
# and referrers, and the URL cases of the Web Platform Tests, all at pinned commits.
set -eu
target=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# download COMMAND...: tries the command three times, like retries.ts.
download() {
  "$@" || { sleep 5 && "$@"; } || { sleep 30 && "$@"; }
}

# check_out OWNER/NAME COMMIT
check_out() {
  git init --quiet "$work/$1"
  download git -C "$work/$1" fetch --quiet --depth 1 "https://github.com/$1" "$2"
  git -C "$work/$1" checkout --quiet FETCH_HEAD
}

check_out etcd-io/raft cdfbeed3149e6dd1c7881853d8ed5993ffcd6be2
check_out anishathalye/porcupine 55508eb201b314c218d7e8412c3ea4b9499a5f53
raft=$work/etcd-io/raft
porcupine=$work/anishathalye/porcupine

mkdir -p "$target/etcd-raft" "$target/linearizability"
cp "$raft/LICENSE" "$target/etcd-raft"
cp -R "$raft/testdata/." "$target/etcd-raft/interaction"
cp -R "$raft/confchange/testdata/." "$target/etcd-raft/confchange"
cp -R "$raft/quorum/testdata/." "$target/etcd-raft/quorum"

cp -R "$porcupine/LICENSE.md" "$porcupine/test_data/jepsen" "$porcupine/test_data/kv" "$target/linearizability"
# One file is empty, and has no verdict.
find "$target/linearizability" -type f -size 0 -delete
# Porcupine states the verdicts in its tests, as in `checkJepsen(t, 2, true)`.
awk -F '[(), ]+' '/^\tcheckJepsen\(t, / { printf "etcd_%03d.log %slinearizable\n", $3, ($4 == "true" ? "" : "not-") }' \
  "$porcupine/porcupine_test.go" > "$target/linearizability/jepsen/expected.txt"

check_out matomo-org/device-detector 3856a28692d45317d3f15f6f81ca31a06067182a
check_out monperrus/crawler-user-agents 7c7f9f254f16fcbc7d0fcb60d0a188897c00b050
check_out snowplow-referer-parser/referer-parser b70173e763f803ce03d5b484949cc625ade21184
matomo=$work/matomo-org/device-detector/Tests
mkdir -p "$target/visitors/device-detector"
cp "$matomo"/fixtures/*.yml "$matomo/Parser/Client/fixtures/browser.yml" "$matomo/Parser/Client/fixtures/mobile_app.yml" \
  "$target/visitors/device-detector"
cp "$work/monperrus/crawler-user-agents/crawler-user-agents.json" \
  "$work/snowplow-referer-parser/referer-parser/resources/referers.yml" "$target/visitors"
# tools/gen/card-fetchers.ts copies a part of this list into the product.
cp "$work/monperrus/crawler-user-agents/LICENSE" "$target/visitors/crawler-user-agents.LICENSE"

wpt=https://raw.githubusercontent.com/web-platform-tests/wpt/59cc826298cd6214ebc24314aa601364210132c6
download curl --fail --silent --show-error --create-dirs --output "$target/urls/wpt-urltestdata.json" \
  "$wpt/url/resources/urltestdata.json"
