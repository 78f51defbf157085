# shellcheck shell=bash
# systems.sh: loads, indexes and searches the current set. A SYSTEM is vecext or pgvector.

has_pgvector() {
	[[ " $PEERS " = *" pgvector "* ]] || return 1
	[ "$PGVECTOR" = chroot ] || [ -n "$PGVECTOR_SERVER" ] || [ -e "$(pg_config --pkglibdir)/vector.so" ]
}

sql_systems() {
	echo vecext
	if has_pgvector; then echo pgvector; fi
}

connection_of() {
	if [ "$1" = pgvector ] && [ -n "$PGVECTOR_SERVER" ]; then echo "$PGVECTOR_SERVER"; else echo "dbname=bench_$1"; fi
}

graph_options() { echo "m = $M, ef_construction = $EF_CONSTRUCTION"; }

index_options() { # SYSTEM
	if [ "$1" = vecext ]; then echo "$(graph_options)${VECEXT_WITH:+, $VECEXT_WITH}"; else graph_options; fi
}

client() { # COMMAND SYSTEM OPTION...
	"$PROGRAMS/vecext-bench-client" "$1" --connect "$(connection_of "$2")" --extension "${2#pg}" \
		--table "$SET${TABLE_SUFFIX:-}" --metric "$METRIC" "${@:3}"
}

# Runs a search command with the set's queries, at each EF_SEARCH.
curve() { "$@" --queries "$QUERY_FILE" --truth "$TRUTH" --ef-search "$EF_SEARCH" --rounds "$ROUNDS"; }

declare -A indexed=()

# Loads the table and builds the index, once a run. `build_records` prints what that cost.
ensure_index() { # SYSTEM
	[ -z "${indexed[$1-$SET]:-}" ] || return 0
	{
		load_table "$1"
		client index "$1" --with "$(index_options "$1")"
	} >"$RESULTS/build-$SET-$1.tsv"
	indexed[$1-$SET]=yes
}

build_records() { cat "$RESULTS/build-$SET-$1.tsv"; }

# Call it when the table or its index is no longer as ensure_index left it.
forget_index() { indexed[$1-$SET]=; }

load_table() { # SYSTEM
	start_server
	make_data
	forget_index "$1"
	client load "$1" --base "$BASE"
}

measure_hnswlib() {
	local index=()
	[[ " $PEERS " = *" hnswlib "* && -x $PROGRAMS/vecext-bench-hnswlib ]] || return 0
	[ "$REUSE_PEER" = no ] || index=(--index "$(file_of "$ROWS" "m$M-efc$EF_CONSTRUCTION.hnswlib")")
	curve "$PROGRAMS/vecext-bench-hnswlib" --base "$BASE" --metric "$METRIC" --m "$M" \
		--ef-construction "$EF_CONSTRUCTION" --threads "$THREADS" "${index[@]}"
}
