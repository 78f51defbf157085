#!/usr/bin/env bash
# run.sh: runs a script of this folder, which prints TAP. All of test/server/cluster_NAME.test.sh is:
#
#     exec "$(dirname "$0")/../e2e/cluster/run.sh" NAME.py
#
# It builds vecextd unless VECEXTD names one or run_all has built it. It stages PostgreSQL unless
# STAGE_BIN names one.
set -euo pipefail
repo=$(cd "$(dirname "$0")/../../.." && pwd)

if [ -z "${VECEXTD:-}${VECEXTD_BUILT:-}" ] && ! output=$(make -s -C "$repo" cluster 2>&1); then
	tail -n 40 <<<"$output"
	echo "Bail out! the sidecar does not build"
	exit 1
fi
STAGE_BIN=${STAGE_BIN:-$("$repo/test/harness/stage.sh" "$repo/build/pg")}
export STAGE_BIN PYTHONPATH=$repo/test/e2e/cluster:$repo/test/e2e/python:$repo/test/e2e/schema PYTHONDONTWRITEBYTECODE=1
PYTHONPATH+=${PEERS_MODULES:+:$PEERS_MODULES} # more folders with helpers
# Debian's Python has grpcio. A script that needs more packages names its own.
exec "${PEERS_PYTHON:-/usr/bin/python3}" "$repo/test/e2e/cluster/$1" "${@:2}"
