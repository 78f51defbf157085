#!/usr/bin/env bash
# inverted_exact.test.sh: 10,000 random searches of inverted indexes give the result of a sequential
# scan, to the last bit. SEED, an integer, chooses the run.
. "$(dirname "$0")/../harness/tap.sh"

here=$repo/test/server/inverted_exact
settings=(fsync=off jit=off max_parallel_workers_per_gather=0 wal_sender_timeout=0 wal_receiver_timeout=0)
kinds="unnest('{positive,mixed,extreme,large}'::text[]) AS kind"

# seeded NAME STATEMENT: each name has its own random numbers.
seeded() {
	sql -c "DO \$\$ BEGIN PERFORM setseed(hashtext('${SEED:-1} $1') / 2147483648.0); END \$\$" "$2"
}

churn() {
	ok "rows change $1" seeded "$1" "SELECT churn(kind) FROM $kinds"
}

compare() {
	local part kind count
	for part in positive:600 mixed:1000 extreme:392 large:8; do
		kind=${part%:*} count=$(scaled "${part#*:}")
		is "$(seeded "$1 $kind" "SELECT run_cases('$kind', $count)" 2>&1 >"$tap_work/$kind.cases"; wc -l <"$tap_work/$kind.cases")" \
			"$count" "$1: $count searches of $kind vectors"
	done
	is "$(sed 's/; /\n/g' "$tap_work"/*.cases | sort -u | grep -c .)" 5 "$1: all strategies ran"
	no_rows "SELECT * FROM $kinds, unnest('{_ip,_cosine}'::text[]) AS class, inverted_check(kind || class)" \
		"$1: the checker finds nothing"
}

server_start primary "${settings[@]}"
psql -Xq -v ON_ERROR_STOP=1 -f "$here/tables.sql" -f "$here/cases.sql" || bail_out "cannot create the functions"
ok "the tables are indexed" seeded tables "SELECT create_table(kind, CASE kind WHEN 'large' THEN 70000 ELSE 500 END) FROM $kinds"
# No worker merges, so a seed always gives the same segments.
sql "SELECT format('ALTER INDEX %s SET (pending_limit = 100000);', oid::regclass) FROM pg_class WHERE relname ~ '_(ip|cosine)\$'" | psql -Xq
compare "after the build"

churn "for the first time"
is "$(sql "SELECT segments > 1 AND pending_rows > 0 FROM inverted_stats('mixed_ip')")" t "there are segments and pending rows"
compare "after churn"

sql "VACUUM (INDEX_CLEANUP on) positive, mixed, extreme, large"
ok "new rows take the freed places" seeded refill "SELECT add_rows(kind, 50) FROM $kinds"
compare "after VACUUM"

churn "before the crash"
server_crash primary
server_start primary "${settings[@]}"
compare "after a crash"

server_standby standby primary "${settings[@]}"
use primary
churn "on the primary"
wait_for_replay primary standby
compare "on a standby"
done_testing
