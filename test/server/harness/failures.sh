# shellcheck shell=bash disable=SC2016 # the small suites expand their own variables
# failures.sh: each kind of failure fails a run, and each skip is counted. harness.test.sh sources it.
# It runs small suites in a copy of the harness.
tree=${tap_work:?}/tree
rm -rf "$tree"
mkdir -p "$tree/test/server"
cp -r "${harness:?}" "$tree/test"
rm -r "$tree/test/harness/suite"
ln -s "${repo:?}/test/e2e" "$tree/test"
build_sidecar
ulimit -c 0

# suite NAME BODY [ROW]: the suite has one passing case after its body.
suite() {
	printf '%s\n' '#!/usr/bin/env bash' '. "$(dirname "$0")/../harness/tap.sh"' '. "$harness/clients.sh"' "$2" \
		'ok "a case" true' done_testing >"$tree/test/server/$1.test.sh"
	chmod +x "$tree/test/server/$1.test.sh"
	echo "$1 ${3:-more 1 - -}" >>"$tree/test/suites.tsv"
}

# run ARGUMENT...: prints the output of run_all, and then its exit status.
run() {
	env -u VECEXT_TEST_LONG -u VECEXT_TEST_SCALE -u SEED CI="${as_ci:-}" VECEXTD="${VECEXTD:-$repo/build/cluster/vecextd}" \
		PYTHONPATH="$repo/test/e2e/cluster:$repo/test/e2e/python" PYTHONDONTWRITEBYTECODE=1 "$tree/test/harness/run_all" "$@" 2>&1 | tr '\n' ' '
	echo "status ${PIPESTATUS[0]}"
}

# fails_with NAME BODY REGEX CASE
fails_with() {
	suite "$1" "$2"
	like "$(run "$1")" "$3.* [1-9] failed, 0 skipped status 1\$" "$4"
}

# ---- counts and tiers ----

suite whole 'skip_all "no moon"' 'check 1 - -'
suite partly 'skip "a tide" "no moon"' 'check 1 - -'
suite variants '! in_long_run slow || ok slow true' 'check 1 1 -'
suite seeded 'ok "it has a seed" test "$SEED" -gt 1; is "$(scaled 7)" 7 "and its normal length"' 'long 1 1 -'
like "$(run --tier check)" ' 2 passed, 0 failed, 2 skipped status 0$' "skipped suites and cases are counted, but not the work of another tier"
like "$(run --tier long --part 59)" 'SEED=[0-9]+ .* 5 passed, 0 failed, 0 skipped status 0$' "a part runs its suites and their slow variants"
fails_with forgotten 'in_long_run slow' 'needs a part' "a slow variant must belong to a part"
like "$(run nameless)" 'no such suite.* 1 failed.*status 1$' "an unknown suite fails"
suite broken 'builds it false' 'build 1 - -'
suite dependent : 'more 1 - broken'
like "$(run dependent)" 'a prerequisite failed.* 0 passed, 2 failed.*status 1$' "so does a suite whose build fails"
SUITE_TIMEOUT=1 fails_with hanging 'sleep 100' 'time limit' "and one that hangs"
fails_with late 'adopt program sh -c "echo ok 1 - a; echo 1..1; exit 3"' 'status 3' "and a program that fails after its last case"

# ---- installations ----

pin() { echo "echo '$1' >\$tap_work/pins; python_client trial \$tap_work/pins || skip_all \"\$missing\""; }
fails_with typo "$(pin qdrant-client=1.21.0)" 'installation of trial failed.*Invalid requirement' "a wrong pin is no skip"
closed_index="PIP_CONFIG_FILE=/dev/null PIP_EXTRA_INDEX_URL= PIP_RETRIES=1 no_proxy=127.0.0.1 PIP_INDEX_URL=http://127.0.0.1:$(free_port)"
suite offline "export $closed_index; $(pin qdrant-client==1.21.0)"
suite toolless 'has_tools no-such-tool || skip_all "$missing"'
like "$(run offline toolless)" ' 0 failed, 2 skipped status 0$' "a missing network or tool is one"
like "$(as_ci=true run offline toolless)" ' 2 failed, 0 skipped status 1$' "except with CI=true"

# ---- statements ----

use primary
suite expected 'no_rows "SELECT 1 WHERE false" none; fails error sql "SELECT 1/0"; is "$(sqlstate "SELECT 1/0")" 22012 state'
like "$(run expected)" ' 4 passed, 0 failed, 0 skipped status 0$' "an expected error fails nothing"
fails_with null 'no_rows "SELECT NULL" none' 'not ok 1 - none' "no_rows sees an empty row"
fails_with no_rows 'no_rows "TABLE nowhere" none' 'not ok 1 - none' "and a failed statement"
fails_with unseen 'is "$(sql "TABLE nowhere" | sort)" "" none' 'a statement failed.*TABLE nowhere' "any other failed statement fails the suite"

# ---- crashes ----

fails_with backend 'server_start main
	kill -SEGV "$(pgrep -P "$(head -n 1 "$(server_data main)/postmaster.pid")" -f checkpointer)"
	wait_until 60 grep -q reinitializing "$(server_log main)"' 'shows a crash.*signal 11' "a crash in PostgreSQL fails the suite"
fails_with node 'client_sidecar; pid=$("$harness/sidecar.sh" pid "$tap_work/node"); kill -SEGV "$pid"; wait_until 60 has_ended "$pid"' \
	'ended with status 139' "so does a crash of vecextd"
fails_with peer 'exec python3 -c "
import peers, signal, tap
with peers.Cluster() as cluster:
    node = cluster.single().start()
    node.process.send_signal(signal.SIGSEGV)
    node.process.wait()
    cluster.single().log_file.write_text(\"WARNING: ThreadSanitizer: data race\")
tap.finish()"' 'the log of peer2 shows a crash.*peer1 ended unexpectedly with status -11' "and a peer's crash or sanitizer report"
for line in 'PANIC:  stuck spinlock' 'TRAP: failed Assert("x")' '==1==ERROR: AddressSanitizer: x' 'a.cpp:1:2: runtime error: x'; do
	TAP_FAULTS='' fails "a log with '${line//:/}' shows a crash" check_log <(echo "$line")
done
