#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Usage: with-kind-lab.sh DIRECTORY COMMAND…
# Runs a command with the Docker engine that the scripts `up`, `enter` and `down` in DIRECTORY provide. An engine that is
# already running is left running.
set -eu
lab=$1
shift
if ! "$lab/enter" docker version >/dev/null 2>&1; then
  trap '"$lab/down"' EXIT
  "$lab/up"
fi
"$lab/enter" "$@"
