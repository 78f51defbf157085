#!/usr/bin/env bash
# filtered_scan_recheck.test.sh: the node Vector Search under FOR UPDATE and
# UPDATE beside another session that changes the rows found (EvalPlanQual), and a
# cursor beside DELETE and VACUUM.
. "$(dirname "$0")/../harness/tap.sh"

server_start recheck fsync=off autovacuum=off enable_seqscan=off
sql "CREATE EXTENSION vecext;
	CREATE TABLE t (id int, kind int, v vector(3));
	INSERT INTO t SELECT i, i % 10, ARRAY[i, 0, 1]::vector FROM generate_series(1, 3000) i;
	CREATE INDEX ON t USING hnsw (v vector_l2_ops);
	CREATE INDEX ON t (kind);
	ANALYZE t"
near="FROM t WHERE kind = 3 ORDER BY v <-> '[0,0,1]'"
like "$(sql "EXPLAIN SELECT id $near LIMIT 2 FOR UPDATE")" "LockRows.*Vector Search" "FOR UPDATE uses the node"

# beside CHANGE STATEMENT: runs STATEMENT beside a session that has made CHANGE and
# commits once STATEMENT waits for it, or has ended; prints its rows.
beside() {
	local waiting output=$tap_work/statement.out
	coproc holder { psql -XAtq -v ON_ERROR_STOP=1; }
	echo "BEGIN; $1; SELECT 'changed';" >&"${holder[1]}"
	read -r _ <&"${holder[0]}"
	sql "$2" >"$output" &
	waiting=$!
	wait_until 300 ended_or "$waiting" differs_from 0 sql "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'"
	echo "COMMIT; \\q" >&"${holder[1]}"
	wait "$waiting" "$holder_PID" 2>/dev/null
	tr '\n' ' ' <"$output"
}

is "$(sql "SELECT id $near LIMIT 2" | tr '\n' ' ')" "3 13 " "the rows found before"
is "$(beside "UPDATE t SET kind = 99 WHERE id = 3" "SELECT id $near LIMIT 2 FOR UPDATE")" "13 23 " \
	"a row that no longer passes gives way to the next"
is "$(beside "UPDATE t SET v = '[1,0,1]' WHERE id = 13" "SELECT id, v $near LIMIT 2 FOR UPDATE")" \
	"13|[1,0,1] 23|[23,0,1] " "a row that still passes comes in its new version"
is "$(beside "UPDATE t SET kind = 99 WHERE id = 13" "WITH u AS (UPDATE t SET v = '[9,9,9]' WHERE ctid = ANY (ARRAY(SELECT ctid $near LIMIT 1 FOR UPDATE))
	RETURNING id) SELECT * FROM u")" "23 " "also where it was to be updated"
is "$(beside "UPDATE t SET kind = 3 WHERE id = 1" "SELECT a.id FROM t a WHERE a.kind = 3 AND EXISTS (SELECT 1 FROM t b WHERE b.id = a.id AND b.kind = 3)
	AND a.id IN (1, 23) ORDER BY a.v <-> '[0,0,1]' LIMIT 1 FOR UPDATE OF a")" "23 " "a row that passes since then is not seen"

for list in 'kind = ANY (kinds)' '(id = 0 OR kind IN (SELECT unnest(kinds)))'; do
	is "$(beside "UPDATE t SET kind = kind WHERE id < 10" "SELECT id FROM (VALUES ('{6,7}'::int[]), ('{8}')) lists (kinds),
		LATERAL (SELECT id FROM t WHERE $list ORDER BY v <-> '[0,0,1]' LIMIT 1 FOR UPDATE) nearest")" "6 8 " \
		"each outer row's list serves its own recheck: $list"
done

sql "CREATE TABLE shares AS SELECT generate_series(1, 30000) AS item; CREATE INDEX ON shares (item); ANALYZE shares"
shared="id = 0 OR EXISTS (SELECT FROM shares WHERE item = id)"
is "$(beside "UPDATE t SET kind = kind WHERE id < 10" "SET vecext.filter_strategy = lazy;
	SELECT id FROM t WHERE $shared ORDER BY v <-> '[5,0,1]' LIMIT 1 FOR UPDATE;
	SELECT sum(pg_stat_get_xact_tuples_returned(oid)) < 3000 FROM pg_class WHERE relname ~ '^shares'")" "5 t " \
	"a recheck looks up its row in a long list"

sql "CREATE TABLE readers AS SELECT 'me' AS name, generate_series(1, 300) AS item; CREATE INDEX ON readers (name, item); ANALYZE readers"
own="id = 0 OR EXISTS (SELECT FROM readers WHERE name = (SELECT 'me') AND item = id)"
is "$(beside "UPDATE t SET kind = kind WHERE id < 10" "SELECT id FROM t WHERE $own ORDER BY v <-> '[5.1,0,1]' LIMIT 3 FOR UPDATE")" \
	"5 6 4 " "that lookup may have a subquery that only the rechecks run"

# A cursor reads on while its rows are deleted and vacuumed.
is "$(psql -XAtq 2>&1 <<-SQL | tr '\n' ' '
	BEGIN ISOLATION LEVEL REPEATABLE READ;
	DECLARE c CURSOR FOR SELECT id FROM t WHERE kind = 5 ORDER BY v <-> '[0,0,1]';
	FETCH 2 FROM c;
	\\! psql -XAtq -c "DELETE FROM t WHERE kind = 5" -c "VACUUM t" -c "INSERT INTO t SELECT i, 5, '[1,1,1]' FROM generate_series(9000, 9300) i"
	FETCH 2 FROM c;
	MOVE 290 FROM c;
	FETCH ALL FROM c;
SQL
)" "5 15 25 35 2945 2955 2965 2975 2985 2995 " "a cursor beside DELETE and VACUUM"

# Two serializable transactions that each read, through the node, what the other
# writes: one of them must fail, whatever finds the rows.
skew() { # SETTING READ
	sql "DELETE FROM t WHERE kind >= 500" >/dev/null
	psql -XAtq 2>&1 <<-SQL | grep -c "could not serialize"
		SET $1;
		BEGIN ISOLATION LEVEL SERIALIZABLE;
		SELECT count(*) FROM ($2) s;
		\\! psql -XAtq -c "SET $1" -c "BEGIN ISOLATION LEVEL SERIALIZABLE" -c "SELECT count(*) FROM ($2) s" -c "INSERT INTO t VALUES (9901, 500, '[0,0,1]')" -c "COMMIT"
		INSERT INTO t VALUES (9902, 501, '[0,0,1]');
		COMMIT;
	SQL
}
for strategy in lazy among exact table; do
	is "$(skew "vecext.filter_strategy = $strategy" "SELECT id FROM t WHERE kind >= 500 ORDER BY v <-> '[0,0,1]' LIMIT 5")" 1 \
		"write skew through a filter is found: $strategy"
done
is "$(skew "vecext.filter_strategy = lazy" "SELECT id FROM t WHERE v <-> '[0,0,1]' < 0.5")" 1 "through a range"
is "$(skew "hnsw.ef_search = 40" "SELECT id FROM t ORDER BY v <-> '[0,0,1]' LIMIT 3")" 1 "without a filter"

# The same over an inverted index.
sql "DROP TABLE t;
	CREATE TABLE t (id int, kind int, v vector(3), words sparsevec GENERATED ALWAYS AS (v::sparsevec) STORED);
	INSERT INTO t SELECT i, i % 10, ARRAY[3001 - i, 0, 0]::vector FROM generate_series(1, 3000) i;
	CREATE INDEX ON t USING inverted (words);
	ANALYZE t"
best="SELECT id, words <#> '{1:1}/3' FROM t WHERE kind = 3 AND words && '{1:1}/3' ORDER BY 2 LIMIT 2 FOR UPDATE"
delete="DELETE FROM t WHERE words <#> '{1:1}/3' <= -2999 RETURNING id"
like "$(sql "EXPLAIN $best; EXPLAIN $delete")" "LockRows.*Vector Search.*Delete.*Vector Search" "inverted: the node is used"
is "$(beside "UPDATE t SET v = '[0,1,0]' WHERE id = 3" "$best")" "13|-2988 23|-2978 " \
	"inverted: a row that lost its common element gives way"
is "$(beside "UPDATE t SET v = '[2990,0,0]' WHERE id = 13" "$best")" "13|-2990 23|-2978 " \
	"inverted: a changed row has its new distance"
is "$(beside "UPDATE t SET v = '[5,0,0]' WHERE id = 1" "$delete")" "2 " "inverted: a row that left the range is not deleted"
for node in on off; do
	is "$(skew "vecext.enable_filtered_scan = $node" "SELECT id FROM t ORDER BY words <#> '{3:1}/3' LIMIT 1")" 1 \
		"inverted: write skew is found with the node $node"
done

# REINDEX CONCURRENTLY waits for this transaction after it has marked the old index invalid.
old=$(sql "SELECT 't_words_idx'::regclass::oid")
weights=$(sql "SELECT sparsevec_idf('{1:1}/3', $old)")
coproc reader { psql -XAtq 2>&1; }
echo "BEGIN; LOCK t IN ACCESS SHARE MODE; \\echo locked" >&"${reader[1]}"
read -r _ <&"${reader[0]}"
sql "REINDEX INDEX CONCURRENTLY t_words_idx" &
rebuild=$!
wait_until 300 ended_or "$rebuild" differs_from t sql "SELECT indisvalid FROM pg_index WHERE indexrelid = $old"
echo "SELECT sparsevec_idf('{1:1}/3', $old);" >&"${reader[1]}"
read -r answer <&"${reader[0]}"
echo "\\q" >&"${reader[1]}"
wait "$rebuild"
is "$answer" "$weights" "sparsevec_idf reads an index that is being replaced"
done_testing
