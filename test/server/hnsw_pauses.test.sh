#!/usr/bin/env bash
# hnsw_pauses.test.sh: sessions are stopped at given points of a scan, a merge, a
# VACUUM, a build (src/pg/injection.h), others do meanwhile what could hurt, or the
# server is killed there: what the stopped session, and everyone after it, finds is
# right and the index is clean. What chance seldom brings about, each time.
STAGE_BIN=$("$(dirname "$0")/../harness/stage_injection.sh" "$(dirname "$0")/../../build/pg-injection") || exit 1
export STAGE_BIN
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"
. "$hnsw_dir/pauses.sh"

settings=(fsync=off jit=off shared_buffers=32MB max_worker_processes=16 autovacuum=off restart_after_crash=off deadlock_timeout=30s)
server_start pauses "${settings[@]}"
hnsw_prepare
is "$(sql "SET vecext_test.pause_at = 'x'; SELECT current_setting('vecext_test.pause_at')")" x "the server has the library for tests"

crash() {
	kill_server pauses
	wait $holder $stopped 2>/dev/null
	server_start pauses "${settings[@]}"
}

scan_settings="SET enable_seqscan = off; SET enable_sort = off; SET hnsw.ef_search = 1000"
scan() { echo "SELECT id FROM items ${1:-} ORDER BY v $operator new_value(9) LIMIT 1000"; }
scan_now() { psql -XAtq -c "$scan_settings" -c "$(scan)"; }
rows() { sql "SELECT id FROM items ORDER BY id"; }
insert() { sql "INSERT INTO items (id, seed, v) SELECT id, id, new_value(id) FROM generate_series($1, $2) AS id"; }
merge() { sql "SELECT hnsw_merge('items_v')" >/dev/null; }
vacuum() { sql "VACUUM (INDEX_CLEANUP on) items"; }

# Each row that a scan gave, once, and no others; or all but $3 of a hundred.
same_rows() { is "$(sort -n <<<"$1")" "$2" "$3"; }
most_rows() {
	is "$(sort -n <<<"$1" | uniq -d)" "" "$3: no row twice"
	is "$(sort -n <<<"$1" | comm -23 <(sort <<<"$1") <(sort <<<"$2"))" "" "$3: no row that is not there"
	at_least "$(wc -l <<<"$1")" $(($(wc -l <<<"$2") * 95 / 100)) "$3: the rows"
}
whole() {
	merge
	same_rows "$(scan_now)" "$(rows)" "$1: each row is found, once"
	hnsw_clean "$1"
	is "$(sql "SELECT rows FROM hnsw_stats('items_v')")" "$(rows | wc -l)" "$1: no entry without a row"
}

# ---- a scan stands between two records, VACUUM frees and inserts reuse them ----

for name in rounded apart; do
	layout $name
	points="visit visit:9 visit:60"
	[ $name != apart ] || points="visit:3 value value:40"
	for point in $points; do
		hnsw_table 200 "pending_limit = 0"
		sql "DELETE FROM items WHERE id % 3 > 0"
		stop_at $point "$name, scan" "$(scan)" "$scan_settings"
		left=$(rows)
		vacuum
		[ $point = visit ] || insert 1001 1150
		resume
		most_rows "$(cat "$tap_work/stopped")" "$left" "$stopped_name, VACUUM$([ $point = visit ] || echo " and insertions")"
	done
	whole "$name, after VACUUM beside scans"
done

# ---- a scan stands among pending rows, a merge moves them ----

for name in coded lone apart plain rounded; do
	layout $name
	for point in "pending page" "pending page:1" "pending read" visit:2 value; do
		[ $name != plain ] || [ "$point" != value ] || continue
		[ $name = apart ] || [ "$point" != "pending page" ] || continue
		[ $name != lone ] || [ "$point" = "pending read" ] || [ "$point" = value ] || continue
		hnsw_table 40 "pending_limit = 100000"
		insert 41 340
		stop_at "$point" "$name, scan" "$(scan)" "$scan_settings"
		before=$(rows)
		merge
		insert 1001 1200
		[ "$point" = "pending read" ] || merge
		resume
		same_rows "$(cat "$tap_work/stopped")" "$before" "$stopped_name, merge: each row of the snapshot once"
	done
	whole "$name, after merges beside scans"
done

# ---- a scan that goes on has seen most of the graph, a merge brings more rows there ----

on_and_on="SET enable_seqscan = off; SET enable_sort = off; SET vecext.enable_filtered_scan = off; SET hnsw.ef_search = 60
	; SET hnsw.iterative_scan = relaxed_order; SET hnsw.max_scan_tuples = 1000000"
for name in rounded apart; do
	layout $name
	for point in visit:50 visit:55 visit:60; do
		hnsw_table 60 "pending_limit = 100000"
		insert 61 340
		stop_at $point "$name, iterative scan" "$(scan)" "$on_and_on"
		before=$(rows)
		merge
		resume
		same_rows "$(cat "$tap_work/stopped")" "$before" "$stopped_name, merge: each row once"
	done
done

# ---- a scan stands before a graph that is empty, a merge fills it and gives it codes ----

layout coded
for filter in "" "WHERE note = 0"; do
	for point in "pending page" "pending read"; do
		[ -z "$filter" ] || [ "$point" != "pending read" ] || continue
		hnsw_table 0 "pending_limit = 100000, layout = compact, exact = float16"
		insert 1 600
		stop_at "$point" "compact, empty, scan $filter" "$(scan "$filter")" "$scan_settings; SET vecext.filter_strategy = lazy"
		merge
		resume
		same_rows "$(cat "$tap_work/stopped")" "$(rows)" "$stopped_name, first merge: each row once"
	done
done
whole "compact, empty, after merges beside scans"

# ---- there are only rows that died, nothing to learn codes from, when one comes ----

hnsw_table 0 "pending_limit = 100000, layout = compact, exact = float32"
insert 1 600
sql "DELETE FROM items"
stop_at codes "compact, empty, a merge of rows that died" "VACUUM items"
insert 1001 1003
resume
same_rows "$(scan_now)" "$(rows)" "$stopped_name, then some came: each is found, once"
is "$(sql "SELECT nodes, pending_rows FROM hnsw_stats('items_v')")" "0|3" "$stopped_name: they are pending"
hnsw_clean "$stopped_name"

# ---- a merge stands between two changes ----

for name in rounded lone apart; do
	layout $name
	for point in edge:9 placed:30 "placed above" "entry point" "page done" "page marked" "page dropped"; do
		first=60
		[ "$point" != "entry point" ] || first=0
		for end in resume crash; do
			case "$name $end $point" in
			"apart resume "* | "apart crash edge:9" | "apart crash page done") continue ;;
			"lone resume page done" | "lone crash placed:30" | "lone crash page dropped") ;;
			lone*) continue ;;
			esac
			hnsw_table $first "pending_limit = 100000"
			insert $((first + 1)) 200
			stop_at "$point" "$name, merge" "SELECT hnsw_merge('items_v')"
			same_rows "$(scan_now)" "$(rows)" "$stopped_name: a scan finds each row once"
			insert 301 310
			sql "DELETE FROM items WHERE id % 7 = 0"
			if [ $end = crash ]; then
				crash
			else
				vacuum 2>"$tap_work/vacuum" &
				beside=$!
				wait_for_query "SELECT count(*) FROM pg_locks WHERE locktype = 'page' AND NOT granted" $beside || tap_case fail "$stopped_name: VACUUM waits"
				resume
				ended_well $beside "$stopped_name: then VACUUM goes on"
			fi
			same_rows "$(scan_now)" "$(rows)" "$stopped_name, $end: each row once"
			hnsw_sound "$stopped_name, $end"
			merge
			vacuum
			whole "$stopped_name, $end, merged and vacuumed"
		done
	done
done

# ---- VACUUM stands between its passes ----

layout rounded
for point in "rows removed" "records marked" repair repair:20 repaired connected "page freed" "page freed:9"; do
	for end in resume crash; do
		[[ "$end $point" != crash\ re* ]] || continue
		hnsw_table 200 "pending_limit = 100000"
		insert 201 230
		sql "DELETE FROM items WHERE id % 3 > 0"
		stop_at "$point" "VACUUM" "VACUUM (INDEX_CLEANUP on) items"
		same_rows "$(scan_now)" "$(rows)" "$stopped_name: a scan finds each row once"
		insert 301 310
		if [ $end = crash ]; then
			crash
			insert 401 410
			merge
			hnsw_sound "$stopped_name, $end"
			vacuum
		else
			merge &
			beside=$!
			wait_for_query "SELECT count(*) FROM pg_stat_activity WHERE query LIKE '%hnsw_merge(%' AND wait_event_type = 'Extension'" $beside || tap_case fail "$stopped_name: a merge waits"
			resume
			ended_well $beside "$stopped_name: then the merge goes on"
		fi
		whole "$stopped_name, $end"
	done
done

# ---- new rows lie where a VACUUM that is cancelled, or goes on, has marked all nodes ----

# Of the rows from 100001 on, those that a search for their value finds first.
new_found() {
	sql "SET vecext.enable_filtered_scan = off; SET enable_seqscan = off; SET enable_sort = off;
		SELECT count(*) FROM items AS n WHERE id > 100000 AND id = (SELECT id FROM items ORDER BY v $operator n.v LIMIT 1)"
}
# Nearer to each other and to the others of cluster 7 than to any else.
insert_near() {
	sql "INSERT INTO items (id, seed, v) SELECT 100000 + i, 7 + 20 * i, new_value(7 + 20 * i) FROM generate_series(1001, 1200) AS i"
}

layouts=rounded
! in_long_run "cancelled VACUUM in further layouts" || layouts+=" coded plain scalar"
for name in $layouts; do
	layout $name
	for deleted in "id > 0" "seed % 20 = 7"; do
		for limit in 0 100000; do
			hnsw_table 3000 "pending_limit = $limit"
			sql "DELETE FROM items WHERE $deleted"
			stop_at "records marked" "$name, pending_limit $limit, VACUUM after DELETE WHERE $deleted" "VACUUM (INDEX_CLEANUP on) items"
			sql "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE query LIKE 'VACUUM%'" >/dev/null
			! wait $stopped || tap_case fail "$stopped_name: it is cancelled"
			sql "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'holder'" >/dev/null
			wait $holder 2>/dev/null
			insert_near
			merge
			is "$(sql "SELECT hnsw_pending_rows('items_v')")" 0 "$stopped_name, and cancelled: rows that came are in the graph"
			at_least "$(new_found)" 190 "$stopped_name, and cancelled: they are found"
			vacuum
			at_least "$(new_found)" 190 "$stopped_name, and cancelled: also after the next VACUUM"
			hnsw_clean "$stopped_name, and cancelled"
		done
	done
	hnsw_table 3000 "pending_limit = 100000"
	sql "DELETE FROM items WHERE seed % 20 = 7"
	insert_near
	sql "ALTER INDEX items_v SET (pending_limit = 50)"
	stop_at repaired "$name, VACUUM with new rows among deleted ones" "VACUUM (INDEX_CLEANUP on) items"
	at_least "$(new_found)" 190 "$stopped_name: they are found"
	resume
	at_least "$(new_found)" 190 "$stopped_name: also afterwards"
	hnsw_clean "$stopped_name"
done

# ---- rows come while VACUUM has the graph ----

for name in coded lone apart compact rounded; do
	layout $name
	hnsw_table 400 "pending_limit = 100000"
	sql "DELETE FROM items WHERE id % 3 = 0"
	insert 1001 1060
	sql "ALTER INDEX items_v SET (pending_limit = 50)"
	stop_at repaired "$name, VACUUM" "VACUUM (INDEX_CLEANUP on) items"
	is "$(sql "SELECT relid, index_relid, phase, blocks_total > 0 FROM hnsw_vacuum_progress()")" "items|items_v|repairing graph|t" \
		"$stopped_name: others see how far it is"
	is "$(sql "SELECT hnsw_pending_rows('items_v')")" 0 "$stopped_name: it has merged what was pending"
	same_rows "$(scan_now)" "$(rows)" "$stopped_name: a scan finds each row once"
	insert 2001 2010
	resume
	whole "$stopped_name, with rows that came meanwhile"
	is "$(sql "SELECT count(*) FROM hnsw_vacuum_progress()")" 0 "$stopped_name: then no VACUUM is shown"
done

layout rounded
hnsw_table 200 "pending_limit = 0"
sql "DELETE FROM items WHERE id % 3 > 0"
stop_at repaired "VACUUM, pending_limit = 0" "VACUUM (INDEX_CLEANUP on) items"
insert 1001 1005
is "$(sql "SELECT hnsw_pending_rows('items_v')")" 5 "$stopped_name: insertions do not wait for it"
same_rows "$(scan_now)" "$(rows)" "$stopped_name: a scan finds each row once"
resume
is "$(sql "SELECT hnsw_pending_rows('items_v')")" 0 "$stopped_name: then they are merged"
whole "$stopped_name, afterwards"

# ---- a check stands at the head of the pending chain ----

sql "CREATE EXTENSION pageinspect" >/dev/null
# number_at BLOCK PLACE: four bytes of the index. In the metapage the head of the chain
# is at 104, its tail at 108; on a pending page the number of its rows is at 40.
number_at() {
	sql "SELECT sum(get_byte(page, $2 + i)::bigint << 8 * i) FROM get_raw_page('items_v', $1) page, generate_series(0, 3) i"
}
check="SELECT level, message FROM hnsw_check('items_v')"

for name in coded apart compact; do
	layout $name
	# A merge drops the head, which comes back as the tail: the rows between them stay
	# pending. (The tail is filled, so that the next row needs a page.)
	hnsw_table 300 "pending_limit = 100000"
	insert 301 900
	head=$(number_at 0 104)
	room=$(($(number_at $head 40) - $(number_at $(number_at 0 108) 40)))
	[ $room = 0 ] || insert 901 $((900 + room))
	stop_at "chain page" "$name, check" "$check"
	PGAPPNAME=merger psql -XAtq -c "SET vecext_test.pause_at = 'page dropped'" -c "SELECT hnsw_merge('items_v')" >/dev/null 2>&1 &
	beside=$!
	wait_for_query "SELECT (count(*) = 2)::int FROM pg_locks WHERE locktype = 'advisory' AND NOT granted" $beside ||
		tap_case fail "$stopped_name: a merge drops the head"
	insert 2001 2003
	is "$(number_at 0 108)" "$head" "$stopped_name: the head comes back as the tail"
	sql "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'merger'" >/dev/null
	wait $beside
	resume
	is "$(cat "$tap_work/stopped")" "" "$stopped_name, head merged and reused: it finds nothing"
	hnsw_clean "$stopped_name, afterwards"

	# The first merge sets what codes are relative to.
	hnsw_table 0 "pending_limit = 100000"
	insert 1 600
	stop_at "chain page" "$name, check of an index without a graph" "$check"
	merge
	resume
	is "$(cat "$tap_work/stopped")" "" "$stopped_name, first merge: it finds nothing"
	whole "$stopped_name, first merge"
done

# ---- insertions, builds, prewarming ----

hnsw_table 10 "pending_limit = 100000"
stop_at "pending full" "insertion" "INSERT INTO items (id, seed, v) VALUES (5001, 1, new_value(1))"
insert 1001 1300
merge
insert 2001 2010
resume
whole "after an insertion that stood before a new page"

for build in "CREATE INDEX CONCURRENTLY items_v ON items USING hnsw (v $opclass) WITH (pending_limit = 20${index_options:+, $index_options})" "REINDEX INDEX CONCURRENTLY items_v"; do
	hnsw_table 300 "pending_limit = 20"
	[[ $build = REINDEX* ]] || sql "DROP INDEX items_v"
	stop_at "table read" "${build%% *}" "$build"
	insert 1001 1100
	sql "UPDATE items SET seed = id + 5, v = new_value(id + 5) WHERE id % 5 = 0"
	sql "UPDATE items SET note = 1 WHERE id % 5 = 1"
	sql "DELETE FROM items WHERE id % 5 = 2"
	resume
	vacuum
	whole "after $stopped_name"
done

hnsw_table 200 "pending_limit = 100000"
insert 201 400
sql "DELETE FROM items WHERE id % 3 > 0"
stop_at "prewarm:9" "prewarming" "SELECT hnsw_prewarm('items_v') > 0"
merge
vacuum
resume
is "$(cat "$tap_work/stopped")" t "prewarming beside VACUUM and a merge"
whole "after prewarming"

# ---- VACUUM clears the marks of rows that the index leaves out ----

# marks: IndexState::unindexed, from the metapage.
marks() { sql "SELECT get_byte(get_raw_page('marked_v', 0), 148)"; }
clean_up="VACUUM (INDEX_CLEANUP on) marked"
sql "CREATE EXTENSION IF NOT EXISTS pageinspect"
for indexed in "(v vector_cosine_ops)" "((v::halfvec(600)) halfvec_cosine_ops) WHERE id > 0"; do
	zero="array_fill(0, ARRAY[600])"
	sql "CREATE TABLE marked (id int, v vector(600));
		INSERT INTO marked SELECT i, make_vector(i, 600) FROM generate_series(11, 40) i;
		CREATE INDEX marked_v ON marked USING hnsw $indexed;
		INSERT INTO marked VALUES (1, NULL), (2, $zero), (3, $zero)"
	sql -c "DELETE FROM marked WHERE id = 3" "$clean_up"
	is "$(marks)" 3 "$indexed: marks stay while their rows do"
	sql "DELETE FROM marked WHERE id < 3"
	stop_at "marks reviewed" "VACUUM" "$clean_up"
	sql "INSERT INTO marked VALUES (4, $zero)"
	resume
	is "$(marks)" 2 "$indexed: a row that comes behind VACUUM keeps its mark, the other mark goes"
	sql "DELETE FROM marked WHERE id = 4"
	stop_at "marks reviewed" "VACUUM" "$clean_up"
	sql "DELETE FROM marked WHERE id = 11"
	crash
	is "$(marks) $(sql "SELECT count(*) FROM hnsw_check('marked_v')")" "2 0" "$indexed: a mark in doubt survives a crash"
	sql "$clean_up"
	is "$(marks)" 0 "$indexed: the next VACUUM clears it"
	sql "INSERT INTO marked VALUES (5, $zero); DELETE FROM marked WHERE id = 5"
	stop_at "rows copied" "VACUUM whose TOAST values vanish" "$clean_up"
	sql -c "DELETE FROM marked" "VACUUM $(sql "SELECT reltoastrelid::regclass FROM pg_class WHERE relname = 'marked'")"
	resume
	is "$(marks)" 2 "$indexed: a row that cannot be read any more keeps the mark"
	sql "DROP TABLE marked"
done

sql "CREATE TABLE marked (id int, v vector(3));
	CREATE FUNCTION unit(v vector) RETURNS vector IMMUTABLE LANGUAGE plpgsql
		AS 'BEGIN RETURN public.l2_normalize(v); EXCEPTION WHEN data_exception THEN RETURN NULL; END';
	CREATE INDEX marked_v ON marked USING hnsw (v vector_cosine_ops);
	CREATE INDEX ON marked USING hnsw ((unit(v)::vector(3)) vector_cosine_ops);
	INSERT INTO marked VALUES (1, NULL), (2, '[1,2,3]'); DELETE FROM marked WHERE id = 1"
ok "VACUUM calls no function of a user" sql -c "SET search_path = ''; SET min_parallel_index_scan_size = 0" \
	"VACUUM (INDEX_CLEANUP on, PARALLEL 2) public.marked"
is "$(marks)" 0 "a parallel VACUUM clears marks"
done_testing
