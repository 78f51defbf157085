#!/usr/bin/env bash
# inverted_limits.test.sh: writers and VACUUM get on when an inverted index lacks temporary space, disk space or workers.
# shellcheck source=test/server/inverted/lib.sh
. "$(dirname "$0")/inverted/lib.sh"

tight=(fsync=off maintenance_work_mem=1MB temp_file_limit=512kB)
server_start main "${tight[@]}" max_worker_processes=0
roomy="SET temp_file_limit = -1"

# in_database KIND: makes the pool of that kind of value the current one.
in_database() {
	value_type=$1 indexed=v
	[ "$1" != vector ] || indexed="v vector_ip_ops"
	PGDATABASE=postgres must "CREATE DATABASE of_$1"
	export PGDATABASE=of_$1
	prepare
}
roomily() { PGOPTIONS="$PGOPTIONS -c temp_file_limit=-1" "$@"; }
frozen_age() { sql "SELECT age(relfrozenxid) FROM pg_class WHERE relname = 'items'"; }

for kind in sparsevec:12000 multivec:1500 vector:32000; do
	rows=${kind#*:} kind=${kind%:*}
	in_database "$kind"
	roomily new_table $((rows / 4))
	must "CALL add_rows($rows); DELETE FROM items WHERE id % 4 = 0; SELECT txid_current()"
	ok "$kind: VACUUM finishes within temp_file_limit" sql "VACUUM FREEZE items"
	is "$(frozen_age) $(stats pending_rows)" "0 0" "$kind: it freezes the table and flushes all rows"
	roomily exact "$kind: after smaller merges"
done

must "$roomy; SELECT inverted_merge('items_v', true); DELETE FROM items WHERE id % 4 = 1"
like "$(sql "VACUUM FREEZE items" 2>&1)" 'WARNING: +skipping a merge of index "items_v" for lack of room' \
	"VACUUM warns of a compaction that it leaves out"
is "$(frozen_age) $(stats dead_rows)" "0 10000" "and does the rest"
must -c "$roomy" "VACUUM items"
is "$(stats dead_rows)" 0 "with room, the next one makes up for it"

# Nobody merges until the limit is lowered, so the next insertion finds a long backlog.
for kind in sparsevec:6000 multivec:6000 vector:3000; do
	rows=${kind#*:} kind=${kind%:*}
	export PGDATABASE=of_$kind
	must "TRUNCATE items"
	must "CALL add_rows($rows); ALTER INDEX items_v SET (pending_limit = 10)"
	before=$(stats pending_pages)
	must "$roomy; CALL add_rows(1)"
	step=$((before - $(stats pending_pages)))
	ok "$kind: an insertion flushes $step of $before pending pages" test "$step" -gt 0 -a "$step" -le 80 -a "$before" -gt 160
	must "SET statement_timeout = '1h'; CALL add_rows(100)"
	at_most "$(stats "least(pending_rows, pending_pages)")" 80 "$kind: later ones flush the rest"
	roomily exact "$kind: after those steps"
done
roomily new_table 7500

# The tablespace has room for the index, but not for a second copy of it.
disk=$(dirname "$(server_data main)")/disk
mkdir "$disk"
if mount -t tmpfs -o "size=3m,mode=700,uid=$(stat -c %u "$(server_data main)")" disk "$disk" 2>/dev/null; then
	must -c "CREATE TABLESPACE small LOCATION '$disk'" "$roomy; DROP INDEX items_v; CALL add_rows(500);
		CREATE INDEX items_v ON items USING inverted ($indexed) TABLESPACE small; DELETE FROM items WHERE id % 4 = 2"
	like "$(sql -c "$roomy" "VACUUM FREEZE items" 2>&1)" "Free some disk space" "VACUUM leaves out a compaction that would fill the disk"
	is "$(frozen_age)" 0 "and freezes the table"
	must -c "DROP INDEX items_v" "DROP TABLESPACE small"
	umount --lazy "$disk"
else
	skip "a full disk" "only root can mount a small one"
fi

server_stop main
server_start main "${tight[@]}" max_worker_processes=8
export PGDATABASE=of_vector
new_table 1000 6000
# The sizes of the segments depend on the worker's pace. So rows are added until a compaction is too large, and once more.
for _ in {1..25}; do
	skipped=$(grep -cE 'LOG: +skipping a merge' "$(server_log main)")
	must "CALL add_rows(6000)"
	eventually "inverted_pending_rows('items_v') < 3000" || break
	[ "$skipped" = 0 ] || break
done
at_most "$(stats pending_rows)" 3000 "a worker goes on flushing when its compactions have no room"
ok "and ends" eventually "count(*) = 0 FROM pg_stat_activity WHERE backend_type = 'vecext merge worker'"
like "$(cat "$(server_log main)")" "LOG: +skipping a merge" "it logs what it left out"
is "$(grep -c 'ERROR' "$(server_log main)")" 0 "nothing has failed"
done_testing
