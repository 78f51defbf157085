# shellcheck shell=bash
# schedule.sh: the order of a run, its repeats, and its times. harness.test.sh sources it after failures.sh.
rm "${tree:?}"/test/server/*
mkdir "$tree/test/lint"
cp "${repo:?}/test/lint/check_suites" "$tree/test/lint"
passes=test/harness/builds.sh

table() { printf '%s\n' "$@" >"$tree/test/suites.tsv"; }

# ---- builds ----

table "first build 1 - - $passes true" "second build 1 - first $passes touch linked" \
	"user check 1 - second $passes true" "other more 99 - - $passes test -e linked"
like "$(SUITE_JOBS=4 run)" ' 4 passed, 0 failed, 0 skipped status 0$' "both tiers wait for all builds"
table "broken build 1 - - $passes ls no_source" "endless build 1 - - sleep 100; touch ran" \
	"user check 1 - broken,endless touch ran" "other check 1 - - touch ran"
like "$(SUITE_JOBS=4 run)" 'no_source.* 3 more did not run.* 0 passed, 4 failed.*status 1$' "a failed build shows its error"
fails "and ends the run" test -e "$tree/ran"

# ---- repeats ----

table "once build 1 - - $passes true" "steady check 1 - once $passes test -z \"\$REPEAT\"" "flaky check 1 - - $passes mkdir taken"
like "$(REPEAT=3 run steady)" ' 4 passed, 0 failed, 0 skipped status 0$' "REPEAT repeats suites, but not builds or inner runs"
like "$(REPEAT=5 run flaky)" ' 1 passed, 1 failed, 0 skipped status 1$' "it stops at a failure"
like "$(REPEAT=0 run steady)" "positive integer, not '0' status 2" "and must be positive"

# ---- times ----

table "early check 999 - - $passes true" late{1..6}" check 0 - - $passes sleep 1"
like "$(SUITE_JOBS=7 run)" 'suites.tsv: (late[1-6] \+[0-9]+ s,? ){5}[0-9.]+ min in all' "a run ends with five overruns and its total"

table "library build 1 - - true" "program build 1 - library true" shared{1..8}" more 1 - program true" \
	"single check 1 - alone true" "tool build 600 - - true" "nightly long 60 0 tool true"
printf '900.0 1.0 1 %s\n' library program shared{1..8} >"$tree/times"
like "$("$tree/test/harness/record_times" "$tree/times" 2>&1)" 'lacks single$' "a partial run is not recorded"
ok "so the table keeps its budget" "$tree/test/lint/check_suites"
echo '59.5 1.0 1 single' >>"$tree/times"
ok "a whole run is recorded, though it lacks a build of the long tier" "$tree/test/harness/record_times" "$tree/times"
like "$("$tree/test/lint/check_suites" 2>&1)" 'run would take 61.0 minutes' "the budget counts builds, shared suites and those that run alone"
