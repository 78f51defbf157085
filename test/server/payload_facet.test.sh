#!/usr/bin/env bash
# payload_facet.test.sh: reads of payload indexes beside sessions that insert, change and
# delete, and VACUUM: in each snapshot they give what plain SQL gives. Rows that
# VACUUM has not seen yet take no memory.
. "$(dirname "$0")/../harness/tap.sh"

server_start facet fsync=off autovacuum=off vecext.hot_payload_updates=on
sql "CREATE EXTENSION vecext;
	CREATE TABLE t (id int, payload jsonb) WITH (fillfactor = 70);
	INSERT INTO t SELECT i, jsonb_build_object('city', 'c' || i % 300, 'kind', i % 3, 'n', random()) FROM generate_series(1, 20000) AS i;
	CREATE INDEX t_id ON t (id);
	CREATE INDEX t_city ON t USING gin (payload payload_keyword_ops (path = 'city')) WITH (fastupdate = off);
	CREATE INDEX t_n ON t USING gin (payload payload_float_ops (path = 'n')) WITH (gin_pending_list_limit = 64);
	CREATE INDEX t_kind ON t USING gin (payload payload_integer_ops (path = 'kind'))"
sql "VACUUM ANALYZE t"
ends=$((SECONDS + $(scaled 8)))
touch "$tap_work/writing"

# again STATEMENT...: as long as there are readers.
again() {
	while [ -e "$tap_work/writing" ]; do
		for statement in "$@"; do sql "$statement" || return 1; done
	done
}
some="id % 97 = (SELECT (random() * 96)::int)"
again "UPDATE t SET payload = payload || jsonb_build_object('city', 'c' || (random() * 400)::int, 'kind', (random() * 3)::int) WHERE $some" \
	"UPDATE t SET payload = payload || jsonb_build_object('unindexed', random()) WHERE $some" \
	"INSERT INTO t SELECT i, jsonb_build_object('city', 'n' || i % 50, 'kind', 9, 'n', random()) FROM generate_series(1, 400) AS i" \
	"BEGIN; DELETE FROM t WHERE id % 10 = 5; ROLLBACK" >"$tap_work/writer.log" 2>&1 &
writer=$!
again "DELETE FROM t WHERE ctid IN (SELECT ctid FROM t WHERE $some FOR UPDATE SKIP LOCKED)" \
	"VACUUM t" "SELECT gin_clean_pending_list('t_kind')" >"$tap_work/vacuum.log" 2>&1 &
vacuum=$!
one_kind='{"must": {"key": "kind", "match": {"value": 1}}}'
rounds=0 wrong=
while [ -z "$wrong" ] && { [ $SECONDS -lt $ends ] || [ $rounds -lt 5 ]; }; do
	wrong=$(sql "BEGIN ISOLATION LEVEL REPEATABLE READ;
		SELECT 'city' WHERE payload_facet('t_city', 100000) <> (SELECT payload_facet(payload, 'city', 'keyword', NULL) FROM t);
		SELECT 'kind' WHERE payload_facet('t_kind', 100000) <> (SELECT payload_facet(payload, 'kind', 'integer', NULL) FROM t);
		SELECT 'total' FROM t HAVING payload_count_values('t', '{}', 99, 'kind', 'integer', count(*)) <> payload_facet(payload, 'kind', 'integer', 99);
		SELECT 'count' WHERE payload_count('t', '$one_kind') <> (SELECT count(*) FROM t WHERE payload->>'kind' = '1');
		SELECT 'order' FROM unnest('{false, true}'::bool[]) AS descending
			WHERE cardinality(payload_first_by_value('t', '{}', 10000000, 'n', 'float', descending)) <> (SELECT count(payload->'n') FROM t);
		SELECT pg_sleep(0.05);
		SELECT 'city later' WHERE payload_facet('t_city', 100000) <> (SELECT payload_facet(payload, 'city', 'keyword', NULL) FROM t);
		COMMIT" 2>&1 | grep -v '^$')
	rounds=$((rounds + 1))
done
rm "$tap_work/writing"
is "$wrong" "" "an index counts what its snapshot sees ($rounds rounds)"
wait $writer; is "$?" 0 "the writer had no error"
wait $vacuum; is "$?" 0 "VACUUM had no error"
is "$(grep ERROR "$tap_work/writer.log" "$tap_work/vacuum.log")" "" "no error message"
at_least "$rounds" 5 "rounds beside writers"

# Against the version that it first saw, the second update changes no indexed field.
sql "INSERT INTO t VALUES (-1, jsonb_build_object('city', 'first'))"
sql "SET application_name = holder; UPDATE t SET payload = jsonb_build_object('city', 'second') WHERE id = -1;
	DO 'BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP PERFORM pg_sleep(0.01); END LOOP; END'" &
holder=$!
becomes 1 "an update holds a row" sql "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'holder' AND wait_event = 'PgSleep'"
sql "UPDATE t SET payload = jsonb_build_object('city', 'first', 'unindexed', 1) WHERE id = -1"
wait $holder
is "$(sql "SELECT payload_facet('t_city', 100000) = payload_facet(payload, 'city', 'keyword', NULL) FROM t")" t \
	"an update that waited is compared with the row's newest version"

# The session's greatest address space so far, in kB; the first count loads what any needs.
sql "CREATE TABLE fresh AS SELECT '{\"city\": \"x\"}'::jsonb AS payload FROM generate_series(1, 600000);
	CREATE INDEX fresh_city ON fresh USING gin (payload payload_keyword_ops (path = 'city'))"
peak="SELECT substring(pg_read_file('/proc/self/status') FROM 'VmPeak:\s*(\d+)')"
{ read -r before; read -r after; } < <(sql "SELECT payload_facet('t_city', 1) IS NULL; $peak; SELECT payload_facet('fresh_city', 1) IS NULL; $peak" | grep '^[0-9]')
at_most "$((after - before))" 4096 "kB for 600,000 rows that VACUUM has not seen"
done_testing
