#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Usage: in-background.sh COMMAND…
# Runs a command at the lowest CPU priority. Linux can divide the CPU between process sessions before it considers the
# priority of a process (see "autogroup" in sched(7)), so the caller must start this script with setsid.
{ echo 19 >/proc/self/autogroup; } 2>/dev/null
exec nice -n 19 "$@"
