# shellcheck shell=bash
# inverted.sh: the inverted index beside Qdrant's engine.

## sparse            1,000,000 sparse vectors; uses a fifth of QUERIES and a quarter of INSERT_ROWS
scenario_sparse() {
	install_requirements bench/sparse
	measure_inverted sparse --rows "${N:-1000000}" --queries $(((QUERIES + 4) / 5)) --insert-rows $(((INSERT_ROWS + 3) / 4)) \
		--reuse-peer "$REUSE_PEER"
}

## text              BM25 over 1,000,000 texts, also beside ts_rank_cd; uses a fifth of QUERIES
scenario_text() {
	install_requirements bench/text
	measure_inverted text --rows "${N:-1000000}" --queries $(((QUERIES + 4) / 5))
}

## searchpage        top ten, phrases and counts in Debian's package descriptions, beside Tantivy and GIN
scenario_searchpage() {
	install_requirements bench/text
	start_server
	PGDATABASE=bench_vecext python bench/text/search_page.py --seed "$SEED" --rounds "$ROUNDS" --data "$DATA" \
		--queries $(((QUERIES + 4) / 5))
}

## searchbox         typos, keystrokes, identifiers, headlines and ranks, beside Tantivy, tsquery and BEFORE_BIN
scenario_searchbox() {
	install_requirements bench/text
	start_server
	[ -z "$BEFORE_BIN" ] || start_earlier_server
	PGDATABASE=bench_vecext python bench/text/search_box.py --seed "$SEED" --rounds "$ROUNDS" --data "$DATA" \
		--queries "$QUERIES" --before "${earlier_address:-}"
}

## pagequeries       counts, boosts, joins and policies beside the plain top ten, at 20,000 and 200,000 rows
scenario_pagequeries() {
	install_requirements bench/text
	start_server
	PGDATABASE=bench_vecext python bench/text/page_queries.py --rounds "$ROUNDS"
}

## multivector       50,000 multivectors, of which Qdrant gets a fifth; uses a tenth of QUERIES
scenario_multivector() {
	local rows=${N:-50000}
	install_requirements bench/dense
	measure_inverted multivector --rows "$rows" --peer-rows $((rows / 5)) --queries $(((QUERIES + 9) / 10)) --reuse-peer "$REUSE_PEER"
}

measure_inverted() { # FOLDER OPTION...
	start_server
	PGDATABASE=bench_vecext python "bench/$1/measure.py" --seed "$SEED" --rounds "$ROUNDS" --data "$DATA" "${@:2}"
}
