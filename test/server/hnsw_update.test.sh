#!/usr/bin/env bash
# hnsw_update.test.sh: what many writes leave behind: an update of another column
# adds no node; index sizes stay as they are over cycles of deleting and inserting;
# WAL of the index does not disturb logical decoding; merges have their bounds.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"

settings=(fsync=off jit=off autovacuum=off wal_level=logical max_worker_processes=16)
server_start update "${settings[@]}"
hnsw_prepare

# ---- updates that do not change the value ----

for options in "pending_limit = 100000" "pending_limit = 0"; do
	for name in coded apart rounded chunks sparse; do
		layout $name
		hnsw_table 200 "$options"
		sql "CREATE INDEX items_note ON items (note)" # so that no update is HOT
		nodes=$(sql "SELECT nodes FROM hnsw_stats('items_v')")
		for i in 1 2 3; do sql "UPDATE items SET note = note + 1"; done
		sql "SELECT hnsw_merge('items_v')" >/dev/null
		is "$(sql "SELECT rows FROM hnsw_stats('items_v')")" 800 "$name, $options: all rows are there"
		no_rows "SELECT message FROM hnsw_check('items_v', exclusive => true) WHERE message LIKE '%not in use%'" "$name, $options: no value without a row"
		# The node with the equal value is found by a search, which may miss it.
		at_most "$(sql "SELECT nodes FROM hnsw_stats('items_v')")" $((nodes * 105 / 100)) "$name, $options: rows join their nodes"
		sql "VACUUM (INDEX_CLEANUP on) items"
		is "$(sql "SELECT nodes, rows FROM hnsw_stats('items_v')")" "$nodes|200" "$name, $options: and leave them"
		hnsw_clean "$name, $options"
	done
done

# ---- more rows with one value than a node holds ----

nodes() { sql "SELECT nodes FROM hnsw_stats('items_v')"; }
merge() { sql "SELECT hnsw_merge('items_v')" >/dev/null; }
copies_found() { sql "SET hnsw.ef_search = 200; SELECT count(*) FROM search(1, 300), unnest(distances) AS d WHERE d < 1e-6"; }
often="DO 'BEGIN FOR i IN 1..400 LOOP UPDATE items SET note = i WHERE id = 1; COMMIT; END LOOP; END'"
pending_scanned() {
	sql "SET enable_sort = off; EXPLAIN ANALYZE SELECT id FROM items ORDER BY v $operator new_value(1) LIMIT 10" |
		sed -n 's/^ *Pending Rows Scanned: //p'
}
for name in rounded coded halves bits; do
	layout $name
	hnsw_table 1000 "pending_limit = 100000"
	sql -c "CREATE INDEX items_note ON items (note)" "$often"
	pending_scanned >/dev/null
	at_most "$(pending_scanned)" 10 "$name: a search marks the dead versions of an often updated row"
	merge
	at_most "$(nodes)" 1005 "$name: pruned versions make room for later ones"
	hnsw_clean "$name, after 400 updates of a row"

	sql "VACUUM (INDEX_CLEANUP on) items"
	sql "INSERT INTO items (id, seed, v) SELECT id, 1, new_value(1) FROM generate_series(2001, 2799) AS id"
	merge
	is "$(nodes) $(copies_found)" "1099 300" "$name: 800 equal rows fill 100 nodes, and are found"
	sql -c "DELETE FROM items WHERE seed = 1 AND (id < 2300 OR id / 50 % 2 = 0)" "VACUUM items"
	is "$(copies_found)" 250 "$name: the rest is found after the first and some others are gone"
	hnsw_clean "$name, with equal rows"
done

# By inner product, a search for a short vector does not find its node.
layout product
hnsw_table 1000 "pending_limit = 100000"
add_short_rows="INSERT INTO items (id, seed, v) SELECT nextval('item_ids'), 0, new_value(1) * array_fill(i % 4 * 0.01, '{96}')::vector
	FROM generate_series(1, 640) AS i; SELECT hnsw_merge('items_v')"
sql "$add_short_rows" >/dev/null
at_most "$(nodes)" 1100 "by inner product, zero vectors and short ones share nodes"
hnsw_clean "by inner product, with equal rows" items_v 1
sql -c "$add_short_rows" -c "DELETE FROM items WHERE seed = 0" -c "VACUUM items" -c "$add_short_rows" \
	-c "TRUNCATE items" "$add_short_rows" >/dev/null
is "$(sql "SELECT rows FROM hnsw_stats('items_v')")" 640 "a session does not use the nodes that VACUUM or TRUNCATE has removed"
hnsw_clean "by inner product, after TRUNCATE"

# ---- WAL ----

# Two values of this size fill a page, which the merge frees. No images of pages.
server_stop update
server_start update "${settings[@]}" full_page_writes=off
layout apart
hnsw_table 200 "pending_limit = 100000"
sql "CREATE INDEX items_note ON items (note)"
sql "UPDATE items SET note = note + 1"
before=$(sql "SELECT pg_current_wal_insert_lsn()")
sql "SELECT hnsw_merge('items_v')" >/dev/null
written=$(sql "SELECT pg_current_wal_insert_lsn() - '$before'")
at_most "$((written / 200))" 500 "rows that join their nodes log little, the freeing of their values included"
server_stop update
server_start update "${settings[@]}"

# ---- size over cycles ----

# cycle: replaces a third of the rows, merges and vacuums.
cycle() {
	sql "DELETE FROM items WHERE hashint8(id) % 3 = 0; INSERT INTO items (id, seed, v)
		SELECT i, i % 10000, new_value(i % 10000) FROM (SELECT nextval('item_ids') AS i FROM generate_series(1, $1 - (SELECT count(*) FROM items))) AS new"
	sql "SELECT hnsw_merge('items_v')" >/dev/null
	sql "VACUUM (INDEX_CLEANUP on) items"
}
for name in coded lone apart large sparse; do
	layout $name
	rows=600
	[ $name != large ] || rows=150
	hnsw_table $rows "pending_limit = 100000"
	for i in 1 2 3; do cycle $rows; done
	early=$(sql "SELECT pg_relation_size('items_v')")
	for ((i = 0; i < 6; i++)); do cycle $rows; done
	late=$(sql "SELECT pg_relation_size('items_v')")
	at_least "$(awk -v e="$early" -v l="$late" 'BEGIN { print e / l }')" 0.85 "$name: nine cycles need no more room than three"
	hnsw_clean "$name, after nine cycles"
done

sql "CREATE TABLE heirs AS SELECT 0 AS generation, ARRAY[i % 17, i % 19]::vector(2) AS v
		FROM generate_series(1, 300) i, generate_series(1, 8);
	CREATE INDEX heirs_v ON heirs USING hnsw (v vector_l2_ops) WITH (pending_limit = 0);
	INSERT INTO heirs SELECT DISTINCT 1, v FROM heirs; DELETE FROM heirs WHERE generation = 0"
sql "VACUUM heirs"
is "$(sql "SELECT nodes, levels > 1 FROM hnsw_stats('heirs_v')")" "300|t" "twins that outlive their heads keep higher levels"

# ---- merge worker ----

layout rounded
hnsw_table 0 "pending_limit = 50"
sql "INSERT INTO items (id, seed, v) SELECT seed, seed, new_value(seed) FROM generate_series(1, 1000) AS seed"
wait_until 300 prints t sql "SELECT pending_rows < 100 FROM hnsw_stats('items_v')"
pending=$(sql "SELECT pending_rows FROM hnsw_stats('items_v')")
at_least $((100 - pending)) 0 "a worker merges beyond the limit without being asked"
sql "CREATE ROLE stranger; GRANT ALL ON items TO stranger"
is "$(sqlstate "SET ROLE stranger; SELECT hnsw_merge('items_v')")" 42501 "only its owner merges an index"
is "$(sqlstate "SELECT hnsw_merge('items')")" 42809 "only an hnsw index is merged: not a table"
is "$(sqlstate "SELECT hnsw_merge('items_pkey')")" 42809 "nor a btree"
is "$(sqlstate "SELECT hnsw_merge(0)")" 42P01 "nor nothing"

# ---- logical decoding ----

hnsw_table 10 "pending_limit = 20"
sql "SELECT pg_create_logical_replication_slot('changes', 'test_decoding')" >/dev/null
sql "INSERT INTO items (id, seed, v) SELECT seed, seed, new_value(seed) FROM generate_series(11, 300) AS seed; SELECT hnsw_merge('items_v');
	DELETE FROM items WHERE id % 2 = 0" >/dev/null
sql "VACUUM (INDEX_CLEANUP on) items"
is "$(sql "SELECT split_part(data, ':', 2), count(*) FROM pg_logical_slot_get_changes('changes', NULL, NULL)
	WHERE data LIKE 'table%' GROUP BY 1 ORDER BY 1")" $' DELETE|150\n INSERT|290' "logical decoding sees the table's changes and no more"
done_testing
