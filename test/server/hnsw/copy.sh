# shellcheck shell=bash
# copy.sh: what the tests of the packed copy share. Sourced after lib.sh; it works on hnsw_table's table.

insert() { sql "INSERT INTO items (id, seed, v) SELECT id, id, new_value(id) FROM generate_series($1, $2) AS id"; }
merge() { sql "SELECT hnsw_merge('items_v')" >/dev/null; }
prewarm() { sql "SELECT hnsw_prewarm('items_v')" >/dev/null; }

# copy_state [INDEX]: ready, building, or why there is no copy.
copy_state() { sql "SELECT coalesce(reason, state) FROM hnsw_copy_stats('${1:-items_v}')"; }

# graph_way [SETTINGS]: what EXPLAIN says about a search.
graph_way() {
	sql "SET enable_sort = off; ${1:-}; EXPLAIN ANALYZE SELECT id FROM items ORDER BY v ${operator:?} new_value(1) LIMIT 10" |
		sed -n 's/^ *Graph: //p'
}

# eventually WANT COMMAND NAME: passes once the command prints that, within two minutes.
eventually() {
	local got end=$((SECONDS + 120))
	while got=$(eval "$2"); [ "$got" != "$1" ] && ((SECONDS < end)); do sleep 0.1; done
	is "$got" "$1" "$3"
}

# copy_is_true NAME [FIRST]: the copy equals the pages, and searches of it find each row from that id on as
# they do on pages. By inner product a row need not be its own nearest, so the two ways are compared.
copy_is_true() {
	local found="SET enable_sort = off; SET hnsw.ef_search = 100;
		SELECT count(*) FILTER (WHERE id = ANY ((nearest(seed, 10)).ids)) FROM items WHERE id >= ${2:-1}" searches
	hnsw_sound "$1"
	searches=$(sql "SELECT copy_searches FROM hnsw_copy_stats('items_v')")
	at_least "$(sql "$found")" "$(($(sql "SET hnsw.use_copy = off; $found") - 1))" "$1: rows are found"
	is "$(sql "SELECT state, copy_searches - $searches = (SELECT count(*) FROM items WHERE id >= ${2:-1})
		FROM hnsw_copy_stats('items_v')")" "ready|t" "$1: every search used the copy"
}
