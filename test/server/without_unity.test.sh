#!/usr/bin/env bash
# without_unity.test.sh: each source compiles by itself, and the programs built that way work.
# In a unity build, a source can rely on what its neighbour includes.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/other_postgresql.sh"

export GNUMAKEFLAGS=--keep-going
prefix=$(dirname "$(pg_config --bindir)")
UNITY=no OPTIMIZE=-O0 test_in_postgresql regress

# In this folder, the build compiles a core of its own.
builds=$repo/build/without_unity
ok "vecextd and the core build" make -s -C "$repo" cluster BUILD="$builds" CMAKE_FLAGS="-DVECEXT_UNITY=OFF -DVECEXT_OPTIMIZE=-O0"
VECEXTD=$builds/cluster/vecextd adopt cluster "$repo/test/e2e/run.sh" cluster/api.py
done_testing
