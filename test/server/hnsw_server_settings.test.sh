#!/usr/bin/env bash
# hnsw_server_settings.test.sh: the index under wal_consistency_checking and under
# old_snapshot_threshold, two settings that ask more of an access method.
. "$(dirname "$0")/../harness/tap.sh"

plain="SET enable_seqscan = off; SET vecext.enable_filtered_scan = off"
node="SET enable_seqscan = off; SET vecext.enable_filtered_scan = on"
fill() { echo "INSERT INTO $1 SELECT i, ARRAY[i % 30 + i / 1e4, i / 30 % 20, 1] FROM generate_series($2, $3) i"; }
create() { sql "CREATE TABLE $1 (id int, v vector(3)); $(fill "$1" 1 600); CREATE INDEX $1_v ON $1 USING hnsw (v vector_l2_ops)"; }
search() { echo "SELECT count(*) FROM (SELECT FROM $1 ORDER BY v <-> '[10,1,1]' LIMIT ${2:-20}) s"; }

# ---- scans mark dead rows without WAL ----

server_start main fsync=off wal_consistency_checking=generic
sql "CREATE EXTENSION vecext"
for reader in generic ''; do
	create t
	sql "CHECKPOINT"
	sql "$(fill t 601 900); SELECT hnsw_merge('t_v'); $(fill t 1201 1260)" >/dev/null
	sql "DELETE FROM t WHERE id % 3 = 0"
	sql "SET wal_consistency_checking = '$reader'; $plain; $(search t); $node; $(search t 40)" >/dev/null
	sql "$(fill t 1801 2100); SELECT hnsw_merge('t_v')" >/dev/null
	server_crash main
	server_start main fsync=off wal_consistency_checking=generic
	is "$(sql "SELECT count(*) FROM hnsw_check('t_v')")" 0 \
		"recovery passes the check after scans with wal_consistency_checking = '$reader'"
	sql "DROP TABLE t"
done

# ---- snapshots that expire ----

if [ "$(sql "SELECT count(*) FROM pg_settings WHERE name = 'old_snapshot_threshold'")" = 0 ]; then
	tap_case pass "old snapshots # SKIP this PostgreSQL has no old_snapshot_threshold"
	done_testing
	exit
fi
server_stop main
server_start main fsync=off old_snapshot_threshold=0
for table in vacuumed pruned unchanged; do create $table; done

# With a threshold of 0, a snapshot expires after five seconds.
mapfile -t answers < <(psql -XAtq -v VERBOSITY=sqlstate -v ON_ERROR_ROLLBACK=on 2>&1 <<SQL
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT 1 AS begun \\gset
\\! psql -Xq -c "DELETE FROM vacuumed WHERE id <= 400" -c "DELETE FROM pruned WHERE id <= 100" -c "SELECT pg_sleep(6), txid_current()" -c "VACUUM vacuumed" -c "VACUUM (INDEX_CLEANUP off) pruned" >/dev/null
$plain; $(search vacuumed); $(search pruned); $(search unchanged);
$node; $(search vacuumed); $(search pruned); $(search unchanged);
SQL
)
expected="ERROR:  72000 ERROR:  72000 20"
is "${answers[*]:0:3}" "$expected" "an index scan fails where rows of its snapshot are gone, and only there"
is "${answers[*]:3}" "$expected" "so does Vector Search"
done_testing
