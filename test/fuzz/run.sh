#!/usr/bin/env bash
# run.sh: builds the fuzzers and runs each for a while; TAP, one case a target.
#
# usage: run.sh [TARGET ...]        FUZZ_SECONDS (5): time for each target
#        run.sh --build             only builds them
#
# What a run finds stays in build/fuzz/corpus for the next one; an input that
# crashes a target in build/fuzz/crashes. To replay one:
# build/sanitize-address/TARGET_fuzz FILE
set -uo pipefail
cd "$(dirname "$0")/../.."
build=build/fuzz programs=build/sanitize-address
seconds=${FUZZ_SECONDS:-5}
compiler=${FUZZ_CXX:-$(command -v clang++-16 || echo clang++)}
command -v "$compiler" >/dev/null || { echo "1..0 # SKIP no $compiler"; exit 0; }

wanted=("${@/%/_fuzz}")
[ "${1:---build}" != --build ] || wanted=(fuzzers)
test/sanitize/build.sh address "${wanted[@]}" || { echo "Bail out! the fuzzers do not build"; exit 1; }
[ "${1:-}" != --build ] || exit 0
mkdir -p $build/crashes
. test/sanitize/options.sh

hang_seconds=10 blocked_seconds=300 timed_out=70

fuzz_with_timeout() {
	"$programs/${target}_fuzz" -max_total_time="$seconds" -max_len=8192 -rss_limit_mb=2048 \
		-timeout="$1" -timeout_exitcode=$timed_out -print_funcs=0 -print_final_stats=1 \
		-artifact_prefix="$build/crashes/$target-" "$found" $seeds
}

# libFuzzer's timeout also counts the wait for a CPU. So an input that reaches it is
# replayed, with the same limit on its CPU time.
fuzz() {
	local input
	fuzz_with_timeout $hang_seconds && return
	[ $? = $timed_out ] || return 1
	input=$(sed -n 's/.*Test unit written to //p' "$log")
	(ulimit -t $hang_seconds && "$programs/${target}_fuzz" -timeout=$blocked_seconds "$input") || return 1
	rm "$input"
	fuzz_with_timeout $blocked_seconds
}

targets=("$@")
[ $# != 0 ] || targets=($(cd test/fuzz && ls -- *_fuzz.cpp | sed 's/_fuzz\.cpp$//'))
cases=0 failed=0
for target in "${targets[@]}"; do
	cases=$((cases + 1))
	log=$build/$target.log
	found=$build/corpus/$target seeds=test/fuzz/corpus/$target
	mkdir -p "$found"
	[ ! -d "$programs/fuzz/seeds/$target" ] || seeds=$programs/fuzz/seeds/$target
	[ -d "$seeds" ] || seeds=
	if fuzz >"$log" 2>&1; then
		echo "ok $cases - $target: $(sed -n 's/^stat::number_of_executed_units: *//p' "$log" | tail -n 1) inputs"
	else
		failed=1
		echo "not ok $cases - $target"
		grep -vE '^#[0-9]+|^INFO' "$log" | tail -n 40 | sed 's/^/#   /'
	fi
done
echo "1..$cases"
exit $failed
