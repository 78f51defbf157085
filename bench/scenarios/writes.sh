# shellcheck shell=bash
# writes.sh: inserts through SQL, pending rows and their merges.

## insert-SET        rows a second and WAL, with one row in each transaction, and then merged
scenario_insert() {
	local system count
	for system in $(sql_systems); do
		ensure_index "$system"
		count=$INSERT_ROWS
		[ "$system" = vecext ] || count=$PEER_INSERT_ROWS
		client insert "$system" --base "$(more_rows "$count")" --label insert
		forget_index "$system"
	done
}

## pending-SET       searches beside PENDING_ROWS pending rows, and after their merge
scenario_pending() {
	local pending
	ensure_index vecext
	pending=$(more_rows "$PENDING_ROWS")
	# shellcheck disable=SC2034 # make_truth and curve read it
	TRUTH=$(file_of "$ROWS-and-$PENDING_ROWS" "q$QUERIES.gt")
	make_truth --base "$BASE" --base "$pending"
	sql vecext "ALTER INDEX nearest SET (pending_limit = $((PENDING_ROWS * 2)))"
	client insert vecext --base "$pending" --no-merge --label fill
	curve client search vecext --label "$PENDING_ROWS rows pending"
	client merge vecext
	curve client search vecext --label merged
	ratio_at_each_ef vecext "p50, pending : merged" "$PENDING_ROWS rows pending, " "merged, " p50
	forget_index vecext
}

## merge-SET         COPY into an indexed table until nothing is pending, beside COPY and CREATE INDEX
scenario_merge() {
	local layout options system first
	prepare_client
	for layout in default "compact, table"; do
		options=$(index_options vecext)
		[ "$layout" = default ] || options+=", layout = compact, exact = heap"
		for system in vecext "CREATE INDEX"; do
			[ "$system" = vecext ] && first=--index-first || first=--no-index-first
			client fill vecext --system "$system" --label "$layout" "$first" --options "$options" --base "$BASE"
			EF_SEARCH=10,20,40,80 ROUNDS=1 curve client search vecext --system "$system" --label "$layout"
		done
	done
}
