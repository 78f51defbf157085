#!/usr/bin/env bash
# test_programs.sh: suite "test_programs", builds the programs of later suites. It runs in the
# background, on the core that most server tests leave idle.
set -uo pipefail
cd "$(dirname "$0")/../../.." || exit 1
cases=0 status=0

# build NAME COMMAND...: one case.
build() {
	local output
	if output=$("${@:2}" 2>&1); then
		echo "ok $((++cases)) - $1 build$(sed -n 's/^1\.\.0\( # SKIP .*\)/\1/p' <<<"$output")"
	else
		status=1
		echo "not ok $((++cases)) - $1 build"
		tail -n 40 <<<"$output" | sed 's/^/#   /'
	fi
}

build "the fuzzers" test/fuzz/run.sh --build
build "the sidecar's unit tests" cmake/build.sh cluster build/cluster cluster_unit
build "the sidecar's storage tests" cmake/build.sh cluster build/cluster cluster_storage
echo "1..$cases"
exit $status
