#!/usr/bin/env bash
# fuzz.sh: suite "fuzz", every fuzzer of test/fuzz on its seeds and then for a second;
# in `make check-long` for 5 seconds times the scale.
scale=${VECEXT_TEST_SCALE:-1}
export FUZZ_SECONDS=$((5 * scale))
[ "$scale${VECEXT_TEST_LONG:-}" != 1 ] || export FUZZ_SECONDS=1
exec "$(dirname "$0")/../../fuzz/run.sh"
