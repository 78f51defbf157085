# lib.sh: the table, the loads and the checks of the tests of inverted indexes. It sources tap.sh.
# shellcheck shell=bash source=test/harness/tap.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../harness/tap.sh"
export PGOPTIONS="-c client_min_messages=warning -c jit=off"

must() { sql "$@" >/dev/null || bail_out "fails: $*"; }
# A test may set this type before it sources this file.
: "${value_type:=sparsevec}"
indexed=v
[ "$value_type" != vector ] || indexed="v vector_ip_ops"
prepare() { must -f "$repo/test/server/inverted/$value_type.sql" -f "$repo/test/server/inverted/functions.sql" "ANALYZE pool"; }

# new_table ROWS [PENDING_LIMIT] [UNLOGGED]: items with the index items_v. By default nobody merges it.
new_table() {
	must "DROP TABLE IF EXISTS items; ALTER SEQUENCE ids RESTART;
		CREATE ${3:-} TABLE items (id bigint PRIMARY KEY, v $value_type)
			WITH (vacuum_index_cleanup = on, vacuum_truncate = off, toast.vacuum_truncate = off);
		CALL add_rows($1);
		CREATE INDEX items_v ON items USING inverted ($indexed) WITH (pending_limit = ${2:-1000000})"
}

stats() { sql "SELECT $1 FROM inverted_stats('items_v')"; }
exact() { ok "$1: the index is clean and exact" sql "SELECT verify(), compare(30, 10), compare(12, 1000000)"; }

# eventually CONDITION: waits for an SQL condition, for up to two minutes.
eventually() {
	local deadline=$((SECONDS + 120))
	while [ $SECONDS -lt $deadline ]; do
		[ "$(sql "SELECT $1")" != t ] || return 0
		sleep 0.05
	done
	return 1
}

# load TRANSACTIONS WEIGHT STATEMENT ...: each of four clients runs so many of these statements.
load() {
	local transactions=$1 scripts=() file
	shift
	while [ $# != 0 ]; do
		file=$tap_work/load.$BASHPID.$#
		echo "$2;" >"$file"
		scripts+=(-f "$file@$1")
		shift 2
	done
	pgbench -n -c 4 -t "$transactions" "${scripts[@]}"
}

mixed_load() {
	load "$1" 20 "CALL churn(:client_id)" 2 "BEGIN; CALL churn(:client_id); ROLLBACK" \
		8 "SELECT compare((random() * 500)::int, 20)" 2 "SELECT verify()" 2 "SELECT compare_matches((random() * 500)::int)" \
		2 "SELECT inverted_merge('items_v', random() < 0.5)" 2 "VACUUM items"
}

# ends_well PID LOG NAME: a case that passes if the background job succeeds.
ends_well() {
	if wait "$1"; then tap_case pass "$3"; else tap_case fail "$3" || diag "$(head "$2")"; fi
}

# check_damages DAMAGES SETTING...: damages copies of items and their indexes, and restarts the server main.
# Each line has a name, the kind of page, a place in its content, new bytes and the expected finding.
check_damages() {
	while read -r name _; do
		sql "CREATE TABLE t_$name AS TABLE items; CREATE INDEX i_$name ON t_$name USING inverted ($indexed);
			INSERT INTO t_$name SELECT * FROM items WHERE id <= 100 ORDER BY id; SELECT pg_relation_filepath('i_$name')"
	done <<<"$1" >"$tap_work/files"
	is "$(sql "SELECT count(*) FROM inverted_check('i_magic')")" 0 "an index is clean before the damage"
	server_stop main
	paste "$tap_work/files" - <<<"$1" | python3 "$repo/test/server/inverted/damage.py" "$(server_data main)" ||
		bail_out "the files cannot be changed"
	server_start main "${@:2}"

	while read -r name _ _ _ finding; do
		like "$(sql "SELECT * FROM inverted_check('i_$name')" 2>&1)" "$finding" "$name: the checker finds it"
		like "$(sqlstate "SET enable_sort = off; SET inverted.candidates = 20;
			SELECT id FROM t_$name ORDER BY v <#> pooled(3) LIMIT 5")" '^(00000|XX002|0A000)$' "$name: a search ends or reports it"
		like "$(sqlstate "INSERT INTO t_$name VALUES (0, pooled(3)); SELECT inverted_merge('i_$name', true)")" \
			'^(00000|XX002|0A000)$' "$name: a merge ends or reports it"
		is "$(sql "REINDEX INDEX i_$name; SELECT count(*) FROM inverted_check('i_$name')")" 0 "$name: REINDEX repairs it"
	done <<<"$1"
}
