#!/usr/bin/env bash
# build.sh: builds instrumented programs in build/sanitize-SANITIZER. It prints only errors.
#
# usage: build.sh address|thread TARGET...
# Targets: vecext_unit, cluster_unit, vecextd, NAME_fuzz, fuzzers, and all (vecext_unit and fuzzers).
set -euo pipefail
cd "$(dirname "$0")/../.."
build=build/sanitize-$1

# The Makefile's settings of ccache, for callers that do not come through make.
if [ -z "${CCACHE_BASEDIR:-}" ] && [ -w "${HOME:-}" ] && command -v ccache >/dev/null; then
	export CMAKE_CXX_COMPILER_LAUNCHER=ccache CCACHE_BASEDIR=$PWD CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1
fi

for target in "${@:2}"; do
	# Options make cmake/build.sh configure again, which takes seconds.
	options=(-G Ninja -DCMAKE_CXX_COMPILER="${FUZZ_CXX:-$(command -v clang++-16 || echo clang++)}" -DVECEXT_SANITIZER="$1")
	[ ! -e "$build/build.ninja" ] || options=()
	output=$(cmake/build.sh test/sanitize "$build" "$target" "${options[@]}" 2>&1) || {
		tail -n 60 <<<"$output" >&2
		exit 1
	}
done
