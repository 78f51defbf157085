#!/usr/bin/env bash
# fuzz.sh: suite "fuzz", every fuzzer of test/fuzz on its seeds and then for a second; in
# `make check-long` for 100 seconds.
scale=${VECEXT_TEST_SCALE:-1}
FUZZ_SECONDS=$((scale == 1 ? 1 : 5 * scale)) exec "$(dirname "$0")/../../fuzz/run.sh"
