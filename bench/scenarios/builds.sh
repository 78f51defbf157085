# shellcheck shell=bash
# builds.sh: indexes of one table that are built in different ways.

## memory-SET        builds in all the memory that the graph needs, in a quarter and in a sixteenth
scenario_memory() {
	local system part megabytes
	for system in $(sql_systems); do
		load_table "$system"
		measure_variant "$system" "1/1 in memory" "$(index_options "$system")"
		megabytes=$(awk -F'\t' -v name="$system" '
			$1 == name && $2 ~ /^1\/1 in memory: (index size|build memory)$/ && $3 > size { size = $3 }
			END { print int(size * 1.1) }' "$RECORDS")
		for part in 4 16; do
			PGOPTIONS="-c maintenance_work_mem=$((megabytes / part + 1))MB" \
				measure_variant "$system" "1/$part in memory" "$(index_options "$system")"
		done
	done
}

## quantization-SET  size, recall and CPU time with each layout and kind of codes, with the copy and on pages
##                     VARIANTS="default;compact, table" chooses some
scenario_quantization() {
	local name options
	make_data
	measure_hnswlib
	if has_pgvector; then
		ensure_index pgvector
		build_records pgvector
		curve client search pgvector
	fi
	load_table vecext
	while IFS='|' read -r name options; do
		[[ -z $VARIANTS || ";$VARIANTS;" = *";$name;"* ]] || continue
		measure_variant vecext "$name" "$(graph_options)${options:+, $options}" </dev/null
		curve client search pages </dev/null | name_after "$name"
	done < <(quantization_variants)
	smallest_index "$RECORDS"
}

## smallest-SET      the same for the default and three small indexes
scenario_smallest() { VARIANTS="default;compact, halves;compact, table;compact, table, 2 bits" scenario_quantization; }

# Name and options of the indexes that are compared, the default first.
quantization_variants() {
	cat <<-'END'
		default|
		plain|layout = plain
		inline|layout = inline
		inline, halves|layout = inline, exact = float16
		compact|layout = compact, exact = float32
		compact, halves|layout = compact, exact = float16
		compact, table|layout = compact, exact = heap
		compact, table, 8 bits|layout = compact, exact = heap, code_bits = 8
		compact, table, 2 bits|layout = compact, exact = heap, code_bits = 2
		compact, table, 1 bit|layout = compact, exact = heap, code_bits = 1
		scalar, table|quantization = scalar, exact = heap
		binary, halves|quantization = binary, binary_encoding = two_bits, exact = float16
		product x16, table|quantization = product, exact = heap
	END
}

measure_variant() { # SYSTEM NAME OPTIONS
	say "$1: $2"
	client index "$1" --options "$3" | name_after "$2"
	curve client search "$1" | name_after "$2"
}

# Names the measures of a build and a search after their variant.
name_after() { # NAME; records on standard input
	awk -F'\t' -v OFS='\t' -v name="$1" '
		$2 ~ /^ef [0-9]+: / { $2 = name ", " $2; print; next }
		$2 !~ /^(index size|size of the copy|build (time|CPU|memory)|CPU per query at recall)/ { next }
		name == "default" { print }
		{ $2 = name ": " $2; print }
	'
}

# Of the indexes whose curve reaches recall 0.95 the smallest, and the smallest of those
# with a third of pgvector's CPU time, beside pgvector's one.
smallest_index() { # RECORDS
	awk -F'\t' -v OFS='\t' '
		function print_index(which, system_name, size, cpu) {
			print system_name, which ": size", size, "MB"
			print system_name, which ": CPU per query", cpu, "us"
		}
		function print_smallest(which, cpu_limit, name, smallest) {
			for (name in cpu)
				if (cpu[name] <= cpu_limit && (smallest == "" || sizes[name] < sizes[smallest]))
					smallest = name
			if (smallest != "")
				print_index(which, "vecext", sizes[smallest], cpu[smallest])
			if (peer_cpu != "")
				print_index(which, "pgvector", peer_size, peer_cpu)
		}
		$1 == "vecext" && sub(/: index size$/, "", $2) { sizes[$2] = $3 }
		$1 == "vecext" && sub(/: CPU per query at recall 0.95$/, "", $2) { cpu[$2] = $3 }
		$1 == "pgvector" && $2 == "index size" { peer_size = $3 }
		$1 == "pgvector" && $2 == "CPU per query at recall 0.95" { peer_cpu = $3 }
		END {
			print_smallest("smallest index at recall 0.95", 1e9)
			if (peer_cpu != "")
				print_smallest("smallest index of a third of the CPU at recall 0.95", peer_cpu / 3)
		}' "$1"
}
