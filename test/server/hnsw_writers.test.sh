#!/usr/bin/env bash
# hnsw_writers.test.sh: writers that meet get private pending pages. No row is lost when a merge, a VACUUM or a crash
# meets a page that is not full yet.
STAGE_BIN=$("$(dirname "$0")/../harness/stage_injection.sh" "$(dirname "$0")/../../build/pg-injection") || exit 1
export STAGE_BIN
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"
# shellcheck source=test/server/hnsw/pauses.sh
. "$hnsw_dir/pauses.sh"

settings=(fsync=off jit=off max_worker_processes=16 autovacuum=off restart_after_crash=off)
server_start writers "${settings[@]}"
hnsw_prepare

always="SET vecext_test.contention_for_page = 0"
insertion() { echo "INSERT INTO items (id, seed, v) SELECT id, id, new_value(id) FROM generate_series($1, $2) AS id"; }
merge="SELECT FROM hnsw_merge('items_v')"
reserved() { sql "SELECT hnsw_pending_rows('items_v') - pending_rows FROM hnsw_stats('items_v')"; }
all_found() { # NAME
	is "$(sql "SET enable_seqscan = off; SET enable_sort = off; SET hnsw.ef_search = 1000;
		SELECT string_agg(id::text, ' ' ORDER BY id) FROM (SELECT id FROM items ORDER BY v $operator new_value(9) LIMIT 1000) t")" \
		"$(sql "SELECT string_agg(id::text, ' ' ORDER BY id) FROM items")" "$1: a search finds each row once"
	hnsw_sound "$1"
}
ends_whole() { # NAME
	all_found "$1"
	sql -c "$merge" "VACUUM (INDEX_CLEANUP on) items" >/dev/null
	all_found "$1, merged"
	is "$(sql "SELECT rows, hnsw_pending_rows('items_v') FROM hnsw_stats('items_v')")" "$(sql "SELECT count(*), 0 FROM items")" \
		"$1: no entry is left over"
}

layout rounded
hnsw_table 40 "pending_limit = 100000"
sql "$(insertion 41 200)"
is "$(reserved)" 0 "a lone writer reserves nothing"

for name in rounded lone chunks plain sparse; do
	layout $name
	hnsw_table 40 "pending_limit = 100000"
	stop_at "private page:3" "$name, a writer" "$(insertion 41 120)" "$always"
	sql "$always; $(insertion 201 203)"
	at_least "$(reserved)" 2 "$stopped_name: entries are reserved"
	sql "$merge" >/dev/null
	sql "$(insertion 301 400)" # these take the blocks that the merge has freed
	resume
	ends_whole "$stopped_name, whose page is merged"
done

layout rounded
for point in "page done" "page done:1" "page marked:1" "page dropped"; do
	hnsw_table 40 "pending_limit = 100000"
	coproc writer { psql -XAtq -v ON_ERROR_STOP=1; }
	echo "$always; $(insertion 41 43); SELECT 'ready';" >&"${writer[1]}"
	read -r <&"${writer[0]}"
	stop_at "$point" "a merge" "$merge"
	echo "$(insertion 44 46); SELECT 'written';" >&"${writer[1]}"
	read -r said <&"${writer[0]}"
	is "$said" written "$stopped_name: a writer goes on"
	resume
	echo '\q' >&"${writer[1]}"
	wait
	ends_whole "$stopped_name beside a private page"
done

hnsw_table 0 "pending_limit = 100000"
sql "$always; $(insertion 1 10); REINDEX INDEX items_v; $(insertion 11 20); TRUNCATE items; $(insertion 21 30);
	TRUNCATE items; $(insertion 31 40)"
ends_whole "a writer whose index gets a new file, or is emptied in place"

hnsw_table 40 "pending_limit = 100000"
stop_at "private page:9" "a writer" "$(insertion 41 120)" "$always"
sql "$always; $(insertion 201 230)"
kill_server writers
wait
server_start writers "${settings[@]}"
ends_whole "$stopped_name, crash"

for rows in 0 300; do
	hnsw_table $rows "pending_limit = 200"
	PGOPTIONS="-c vecext_test.contention_for_page=0" load_begin "$(scaled 2)" 4 insert@6 update@3 delete@4 abort@1
	for script in search merge vacuum check; do load_begin "$(scaled 2)" 1 $script; done
	load_end "four writers beside merges, from $rows rows: no client has an error"
	hnsw_churned "four writers from $rows rows"
done

done_testing
