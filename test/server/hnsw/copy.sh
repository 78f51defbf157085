# shellcheck shell=bash
# copy.sh: what the tests of the packed copy share. Sourced after lib.sh; it works on hnsw_table's table.

insert() { sql "INSERT INTO items (id, seed, v) SELECT id, id, new_value(id) FROM generate_series($1, $2) AS id"; }
merge() { sql "SELECT hnsw_merge('items_v')" >/dev/null; }
prewarm() { sql "SELECT hnsw_prewarm('items_v')" >/dev/null; }

data_directory() { sql "SHOW data_directory"; }
# The launcher keeps the copies. It has no database, so pg_stat_activity need not list it.
find_keepers() { pgrep "$1" -P "$(head -n 1 "$(data_directory)/postmaster.pid")" -f 'vecext launcher'; }
# An older one may still be on its way out.
keeper() { find_keepers --newest; }
keepers() { find_keepers --count || true; }
# segments PID: how many segments that process has made still exist.
segments() { awk -v pid="$1" '$5 == pid' /proc/sysvipc/shm | wc -l; }
# The postmaster signals all its children before it starts a session with the new value.
reload() {
	echo "$1 = '$2'" >>"$(data_directory)/postgresql.conf"
	sql "SELECT pg_reload_conf()" >/dev/null
	wait_until 300 prints "$2" sql "LOAD 'vecext'; SELECT current_setting('$1', true)" || bail_out "$1 does not become $2"
}
searched_state() { sql "SELECT count(search(q, 10)) FROM generate_series(1, 50) AS q" >/dev/null && copy_state items_v; }
# Rows that a search for their own vector misses, under a filter that half of the rows pass.
missed_rows() {
	sql "SET enable_sort = off; SET vecext.filter_strategy = lazy; SELECT count(*) FROM items AS own WHERE id NOT IN
		(SELECT id FROM items WHERE id % 2 = own.id % 2 ORDER BY v <-> own.v LIMIT 3)"
}

# copy_state [INDEX]: ready, building, or why there is no copy.
copy_state() { sql "SELECT coalesce(reason, state) FROM hnsw_copy_stats('${1:-items_v}')"; }

# graph_way [SETTINGS]: what EXPLAIN says about a search.
graph_way() {
	sql "SET enable_sort = off; ${1:-}; EXPLAIN ANALYZE SELECT id FROM items ORDER BY v ${operator:?} new_value(1) LIMIT 10" |
		sed -n 's/^ *Graph: //p'
}

# eventually WANT COMMAND NAME: passes once the command prints that, within two minutes.
eventually() {
	local got
	wait_until 120 has_settled "$1" eval "$2 || true"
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
