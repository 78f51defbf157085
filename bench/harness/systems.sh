# shellcheck shell=bash
# systems.sh: loads, indexes and searches the current set. A SYSTEM is vecext or pgvector.
# Searches also take the system "pages", which is vecext's index without its packed copy.

has_pgvector() {
	[[ " $PEERS " = *" pgvector "* ]] || return 1
	[ "$PGVECTOR" = chroot ] || [ -n "$PGVECTOR_BIN$PGVECTOR_SERVER" ] || [ -e "$(pg_config --pkglibdir)/vector.so" ]
}

sql_systems() {
	echo vecext
	if has_pgvector; then echo pgvector; fi
}

connection_of() {
	case $1 in
	vecext) echo "dbname=bench_vecext" ;;
	pages) echo "dbname=bench_vecext options=-chnsw.use_copy=off" ;;
	pgvector) echo "${PGVECTOR_SERVER:-dbname=bench_pgvector}" ;;
	esac
}

graph_options() { echo "m = $M, ef_construction = $EF_CONSTRUCTION"; }

index_options() { # SYSTEM
	if [ "$1" = vecext ]; then echo "$(graph_options)${VECEXT_WITH:+, $VECEXT_WITH}"; else graph_options; fi
}

client() { # COMMAND SYSTEM OPTION...
	python bench/dense/client.py "$1" --system "$2" --server "$(connection_of "$2")" --metric "$METRIC" "${@:3}"
}

# Runs a search command with the set's queries, at each EF_SEARCH.
curve() { "$@" --queries "$QUERY_FILE" --truth "$TRUTH" --ef-search "$EF_SEARCH" --rounds "$ROUNDS"; }

prepare_client() {
	install_requirements bench/harness
	start_server
	make_data
}

sql() { psql -qXAtd "$(connection_of "$1")" -c "$2"; } # SYSTEM STATEMENT

# Loads the table and builds the index, unless an earlier scenario of this run has left them.
# `build_records` prints what that cost.
ensure_index() { # SYSTEM
	local mark="$SET, run $$"
	prepare_client
	[ "$(sql "$1" "SELECT obj_description(to_regclass('nearest'), 'pg_class')")" != "$mark" ] || return 0
	{
		client load "$1" --base "$BASE"
		client index "$1" --options "$(index_options "$1")"
	} >"$RESULTS/build-$SET-$1.tsv"
	sql "$1" "COMMENT ON INDEX nearest IS '$mark'"
}

build_records() { cat "$RESULTS/build-$SET-$1.tsv"; }

# Call it after a change to the table or the index of ensure_index.
forget_index() { sql "$1" "DROP INDEX nearest"; }

load_table() { # SYSTEM
	prepare_client
	client load "$1" --base "$BASE" >/dev/null
}

measure_hnswlib() {
	local index=()
	[[ " $PEERS " = *" hnswlib "* ]] && c++ -E -x c++ -include hnswlib/hnswlib.h /dev/null &>/dev/null || return 0
	[ "$REUSE_PEER" = no ] || index=(--index "$(file_of "$ROWS" "m$M-efc$EF_CONSTRUCTION.hnswlib")")
	curve program hnswlib --base "$BASE" --metric "$METRIC" --m "$M" \
		--ef-construction "$EF_CONSTRUCTION" --threads "$(library_threads)" "${index[@]}"
}

# THREADS=0 builds without parallel workers in PostgreSQL. A library still needs one thread.
library_threads() { echo "$((THREADS > 0 ? THREADS : 1))"; }
