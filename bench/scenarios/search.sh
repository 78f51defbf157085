# shellcheck shell=bash
# search.sh: searches through SQL, and the pages that they read.

## kernels           distance kernels beside hnswlib's and the memory's bandwidth
scenario_kernels() {
	build_programs kernels_bench
	"$PROGRAMS/kernels_bench"
}

## scan              a sequential scan by distance beside max(int4); 100,000 x 128
scenario_scan() {
	local system
	use_set c128 100000
	for system in $(sql_systems); do
		load_table "$system"
		client exact "$system" --queries "$QUERY_FILE" --truth "$TRUTH"
		client scan "$system" --queries "$QUERY_FILE"
	done
}

declare -A searched=()

## search-SET        build time and size; recall, CPU time, latency and throughput
scenario_search() {
	local system
	for system in $(sql_systems); do
		ensure_index "$system"
		build_records "$system"
		[ "$system" != vecext ] || memory_ratio
		curve client search "$system"
		curve client search "$system" --clients "$CLIENTS" --label "$CLIENTS clients"
		ratio_at_each_ef "$system" "queries per second, $CLIENTS clients : 1" "$CLIENTS clients, " "" "queries per second"
	done
	curve client search pages
	measure_hnswlib
	searched[$SET]=yes
}

# A build's peak memory over what the default graph must hold: for each row its vector, a code of 4 bits and 2 m links.
memory_ratio() {
	local dims=${SET#c}
	build_records vecext | awk -F'\t' -v bytes=$((ROWS * (dims * 4 + dims / 2 + 12 + 2 * M * 4))) '
		$2 == "build memory" { printf "vecext\tbuild memory : vectors, codes, links\t%.3f\t\n", $3 * 1e6 / bytes }'
}

## filter-SET        filters that are independent of the vectors, near the query and far from it
##                     ONLY="50 %" chooses cells by name; an iterative scan is raised for CELL_SECONDS
scenario_filter() {
	prepare_client
	client filter vecext --base "$BASE" --queries "$QUERY_FILE" --options "$(index_options vecext)" \
		--pgvector "$(! has_pgvector || connection_of pgvector)" --pgvector-options "$(graph_options)" \
		--only "$ONLY" --rounds "$ROUNDS" --cell-seconds "$CELL_SECONDS"
}

## examples-SET      queries of ten vectors (vecquery) beside nearest ones, at equal ef_search
scenario_examples() {
	ensure_index vecext
	client examples vecext --queries "$QUERY_FILE" --ef-search 40,100,200 --rounds "$ROUNDS"
}

## pages-SET         pages that a query touches, warm and from a cold cache
scenario_pages() {
	local system restart
	ensure_curves
	for system in $(sql_systems) pages; do
		restart=(--restart "$(restart_command "$system")")
		can_restart "$system" || restart=()
		client pages "$system" --queries "$QUERY_FILE" --samples "$PAGE_SAMPLES" \
			--ef-search "$(ef_at_recall "$system")" --label "at recall 0.95" "${restart[@]}"
	done
}

## scarce-SET        pages read and throughput where shared buffers hold a tenth of the index
scenario_scarce() {
	local system megabytes ef label="shared buffers a tenth of the index"
	ensure_curves
	for system in $(sql_systems) pages; do
		can_restart "$system" || continue
		megabytes=$(build_records "${system/pages/vecext}" | awk -F'\t' '$2 == "index size" { print int($3 / 10) + 1 }')
		ef=$(ef_at_recall "$system")
		sh "$(SHARED_BUFFERS=${megabytes}MB restart_command "$system")"
		client pages "$system" --queries "$QUERY_FILE" --samples "$QUERIES" --ef-search "$ef" --label "$label"
		EF_SEARCH=$ef curve client search "$system" --label "$label"
		sh "$(restart_command "$system")"
	done
}

ensure_curves() {
	local system
	for system in $(sql_systems); do ensure_index "$system"; done
	[ -n "${searched[$SET]:-}" ] || PEERS=${PEERS//hnswlib/} run_scenario "search-$SET" >&2
}

# The smallest ef_search at which a system reached recall 0.95, else its largest.
ef_at_recall() { # SYSTEM
	awk -F'\t' -v system_name="$1" '$1 == system_name && $2 ~ /^ef [0-9]+: recall/ {
			split($2, words, /[ :]/); ef = words[2]
			if ($3 >= 0.95) exit
		} END { print ef }' "$RESULTS/search-$SET.tsv"
}
