#!/usr/bin/env bash
# dense_lists_lives.test.sh: lists follow their rows. Odd first rows and new models leave neither slow searches nor a
# large file behind.
# shellcheck source=test/server/inverted/models.sh
. "$(dirname "$0")/inverted/models.sh"

server_start main fsync=off wal_keep_size=1GB wal_consistency_checking=generic max_standby_streaming_delay=-1
load_models
must "CREATE EXTENSION pageinspect"
centres() { sql "SELECT 1 + (get_byte(get_raw_page('items_v', 0), 32) >> 7)"; } # by the feature flags

model_table "$(rows_of 1 600)"
must -c "DELETE FROM items" -c "VACUUM items" "INSERT INTO items $(rows_of 2 3000); SELECT inverted_merge('items_v')"
as_new "test rows came first" 2

model_table "$(rows_of 1 0)"
must "INSERT INTO items SELECT -i FROM generate_series(1, 1600) i"
must "BEGIN; INSERT INTO items VALUES (0, array_fill(1, '{128}')); SELECT inverted_merge('items_v'); ROLLBACK"
must -c "INSERT INTO items $(rows_of 2 3000)" "VACUUM items"
as_new "one row among NULLs was rolled back" 2

model_table "SELECT id, v * array_fill(20, '{128}')::vector FROM embedded(1, 1, 2500) UNION ALL $(rows_of 1 8000 2501)"
as_new "the first rows of a build are long" 1
before=$(segment_numbers)
must "VACUUM items"
is "$(segment_numbers)" "$before" "VACUUM keeps the centre of that build"

model_table "$(rows_of 1 1500) UNION ALL $(rows_of 2 3000 1501)"
before=$(segment_numbers)
must -c "VACUUM items" "VACUUM items"
is "$(segment_numbers)" "$before" "two models side by side cause no work"

for index in "v vector_ip_ops|v <#>" "(v::halfvec(128)) halfvec_cosine_ops|v::halfvec(128) <=>"; do
	model_table "$(rows_of 1 3000)" "${index%|*}"
	must -c "$(change_to 2)" "VACUUM items"
	as_new "a new model, by ${index#*|}" 2 "${index#*|}"
done

# Opposite rows have their mean at the origin, so only their length tells that the model has changed.
both_signs() { echo "SELECT id * sign, v * array_fill($1 * sign, '{128}')::vector FROM embedded(1, 1, $2), unnest('{1,-1}'::int[]) sign"; }
model_table "$(both_signs 1 300)" "v vector_ip_ops"
must -c "DELETE FROM items" -c "INSERT INTO items $(both_signs 20 2000)" "VACUUM items"
as_new "rows have become longer, by inner product" 1 "v <#>"

model_table "$(rows_of 1 600)" "v vector_l2_ops" 2000
must "INSERT INTO items $(rows_of 2 5000 601)"
eventually "inverted_pending_rows('items_v') < 2000"
ok "a worker replaces the centre without VACUUM" eventually "excess(2) <= 2"

# No worker can open the index during this transaction.
workers() { grep -c 'starting background worker process "vecext merge' "$(server_log main)"; }
log_level() { must -c "ALTER SYSTEM SET log_min_messages = $1" "SELECT pg_reload_conf()"; }
model_table "$(rows_of 1 600)" "v vector_l2_ops" 2000
must "ALTER INDEX items_v RESET (pending_limit)"
log_level debug1
began=$SECONDS
must "TRUNCATE items; INSERT INTO items $(rows_of 1 1500); SET enable_seqscan = off;
	SELECT (SELECT i.id FROM items i ORDER BY i.v <-> q.v LIMIT 1), pg_sleep(0.02) FROM items q LIMIT 150"
at_most "$(workers)" $((3 * (SECONDS - began) + 5)) "searches call a worker only now and then"
log_level warning

must "CREATE FUNCTION own(v vector) RETURNS vector IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN v; END'"
model_table "$(rows_of 1 2000)" "(own(v)::vector(128)) vector_l2_ops"
must "$(change_to 2)"
like "$(sql "VACUUM items" 2>&1)" 'WARNING: +index "items_v" needs REINDEX' "VACUUM runs no function of a user, and says what to do"
is "$(sql -c "REINDEX INDEX items_v" "VACUUM items" 2>&1)" "" "REINDEX ends the warning"

# The old rows lie in TOAST, where some have been pruned. A standby still sees the others.
model_table "$(rows_of 1 0)"
must "ALTER TABLE items SET (toast_tuple_target = 128), ADD filler text, ALTER filler SET STORAGE PLAIN,
		ALTER filler SET DEFAULT repeat('x', 1600);
	INSERT INTO items $(rows_of 1 1000); SELECT inverted_merge('items_v'); DELETE FROM items WHERE id <= 200"
toast=$(sql "SELECT reltoastrelid::regclass FROM pg_class WHERE relname = 'items'")
must "VACUUM $toast"
is "$(sql "SELECT count(*) FROM $toast")" 800 "deleted rows have lost their values"
server_standby standby main
nearest="SET enable_seqscan = off; SELECT id FROM items ORDER BY v <-> (SELECT v FROM embedded(1, 8001, 8001)) LIMIT 5;"
use standby
wanted=$(sql "$nearest")
coproc reader { psql -XAtq 2>&1; }
echo "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1;" >&"${reader[1]}"
read -r _ <&"${reader[0]}"
use main
must "INSERT INTO items $(rows_of 2 5000 1001)"
# This snapshot keeps the deleted rows from being pruned, which would stop the replay.
hold_snapshot
must -c "DELETE FROM items WHERE id <= 1000" "SELECT inverted_merge('items_v')"
is "$(stats rows)" 4800 "new codes leave out only the rows that are gone"
wait_for_replay main standby
use main
echo "$nearest COMMIT;" >&"${reader[1]}"
is "$(head -n 5 <&"${reader[0]}")" "$wanted" "an old snapshot on a standby finds its rows among them"
echo '\q' >&"${reader[1]}"
end_snapshot
server_stop standby

# New codes wait while half of the rows are dead and cannot be removed.
model_table "$(rows_of 1 6000)"
hold_snapshot
must -c "$(change_to 2)" -c "VACUUM items" "INSERT INTO items $(rows_of 2 7000 6001)"
is "$(centres)" 2 "an old snapshot leaves an index with two centres"
server_crash main
server_start main fsync=off
ok "it is clean after a crash, and keeps its recall" sql "SELECT excess(2)"
must "VACUUM items"
as_new "VACUUM has finished that change" 2
is "$(centres) $(stats unlisted_pages)" "1 0" "the former centre leaves no page behind"

model_table "$(rows_of 1 0)"
must "ALTER INDEX items_v RESET (pending_limit)"
must "INSERT INTO items $(rows_of 1 4000)"
at_most "$(stats "index_bytes / 8192")" 120 "the first rows do not pile up as floats"

# The snapshot of a worker could keep VACUUM from removing the old rows.
vacuum_alone() {
	eventually "count(*) = 0 FROM pg_stat_activity WHERE backend_type = 'vecext merge worker'" || bail_out "a worker goes on"
	must "VACUUM items"
}
for limit in 1000000 1000; do
	model_table "$(rows_of 1 8000)" "v vector_l2_ops" $limit
	built=$(stats index_bytes)
	for model in 2 3 4; do
		must "$(change_to $model)"
		vacuum_alone
	done
	for part in 0 1 2 3 0 1; do
		must -c "UPDATE items SET v = v + direction(4) - direction(4) WHERE id % 4 = $part" "SELECT inverted_merge('items_v')"
		vacuum_alone
	done
	at_most "$(stats index_bytes)" $((built * 5 / 2)) "limit $limit: replaced rows leave the file within 2.5 times a new one"
	as_new "limit $limit: after three models" 4
done
# A worker can come at any moment of an update. The file is largest while the rest is flushed.
for first in 0 2000 2500 4500 5000; do
	model_table "$(rows_of 1 8000)"
	built=$(stats index_bytes)
	for rows in "id <= $first" "id > $first"; do
		must -c "UPDATE items SET v = v + direction(4) - direction(4) WHERE $rows" "SELECT inverted_merge('items_v')"
	done
	at_most "$(stats index_bytes)" $((built * 47 / 20)) "a merge after $first replaced rows: the file stays within 2.35 times"
done

# So many rows are dead that a sample may or may not call autovacuum. That would raise the count of dead rows.
model_table "$(rows_of 1 5000) UNION ALL SELECT generate_series(-20000, -1), NULL"
must "DELETE FROM items WHERE id > 0 AND id % 4 = 0; SELECT pg_stat_force_next_flush()"
is "$(for _ in {1..10}; do sql -c "ANALYZE items" "SELECT pg_stat_get_dead_tuples('items'::regclass) > 2000"; done | sort -u | wc -l)" 1 \
	"the same dead rows always call autovacuum, or never"
is "$(grep -c ERROR "$(server_log main)")" 0 "nothing has failed"
done_testing
