# shellcheck shell=bash
# filter.sh: filtered searches through SQL, on a table of their own.

## filter-SET        filters that are independent of the vectors, near the query and far from it
##                     ONLY="50 %" chooses cells by name; an iterative scan is raised for CELL_SECONDS
scenario_filter() {
	local system prefix=$RESULTS/filter-$SET
	local iterative=(--plan iterative --at-least "$prefix-node.tsv" --cell-seconds "$CELL_SECONDS")
	start_server
	make_data
	for system in $(sql_systems); do
		filtered "$system" --load yes
		TABLE_SUFFIX=_filtered client index "$system" --with "$(index_options "$system")" >/dev/null
	done
	filtered vecext --plan node | tee "$prefix-node.tsv"
	filtered vecext --plan bitmap --system "vecext, bitmap and sort" | tee "$prefix-bitmap.tsv"
	filtered vecext "${iterative[@]}" --system "vecext, iterative" | tee "$prefix-iterative.tsv"
	better_plan "$prefix"-{node,bitmap,iterative}.tsv
	! has_pgvector || filtered pgvector "${iterative[@]}"
}

filtered() { TABLE_SUFFIX=_filtered client filter "$@" --base "$BASE" --queries "$QUERY_FILE" --only "$ONLY"; }

# Of the records of one plan each: CPU time of the first over the better of the others'
# that have its recall.
better_plan() { # NODE OTHER ...
	awk -F '\t' '
		FNR == 1 { plan++ }
		{ values[plan, $2] = $3 }
		plan == 1 && sub(/: recall@10$/, "", $2) { cells[++count] = $2 }
		END {
			for (i = 1; i <= count; i++) {
				best = 0
				for (p = 2; p <= plan; p++) {
					cpu = values[p, cells[i] ": CPU per query"]
					if (values[p, cells[i] ": recall@10"] >= values[1, cells[i] ": recall@10"] - 0.005 && (best == 0 || cpu < best))
						best = cpu
				}
				printf "vecext\t%s: CPU, node : better of our other plans\t%.3g\t\n", cells[i],
					values[1, cells[i] ": CPU per query"] / best
			}
		}' "$@"
}
