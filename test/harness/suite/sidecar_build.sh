#!/usr/bin/env bash
# sidecar_build.sh: suite "sidecar_build", builds the sidecar once for all later suites.
set -uo pipefail
cd "$(dirname "$0")/../../.." || exit 1

echo "1..1"
if output=$(make -s cluster 2>&1); then
	echo "ok 1 - the sidecar builds"
else
	echo "not ok 1 - the sidecar builds"
	tail -n 40 <<<"$output" | sed 's/^/#   /'
	exit 1
fi
