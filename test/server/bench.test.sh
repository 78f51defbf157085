#!/usr/bin/env bash
# bench.test.sh: the benchmark client measures what it claims to: exact search has
# recall 1, an index nearly so, rows arrive, pages are counted, and a wrong plan or
# a wrong option is refused. Speed is not looked at.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/installers.sh"
python_client python || skip_all "numpy and psycopg: $missing"
export BENCH_PYTHON=$client_dir/bin/python OPENBLAS_NUM_THREADS=1

programs=$repo/build/bench
data=$tap_work/data
mkdir -p "$data"
ok "the programs build" "$repo/cmake/build.sh" "$repo/bench" "$programs" vecext-bench-data

generate() { "$programs/vecext-bench-data" generate --set c128 --output "$data/$1" "${@:2}"; }
truth() { "$programs/vecext-bench-data" truth --queries "$data/queries.fbin" --output "$data/$1" "${@:2}"; }
ok "data is generated" generate base.fbin --rows 3000
ok "and queries" generate queries.fbin --stream queries --rows 20
ok "and rows to insert" generate more.fbin --first 3000 --rows 200
ok "and ground truth" truth base.gt --base "$data/base.fbin"
ok "for the inserted rows, too" truth all.gt --base "$data/base.fbin" --base "$data/more.fbin"
ok "and for the cosine distance" truth cosine.gt --metric cosine --base "$data/base.fbin"
printf '\1\0\0\0abcd' >"$data/one.fvecs"
"$programs/vecext-bench-data" convert --base "$data/one.fvecs" --output "$data/one.fbin"
ok "other formats are converted" cmp "$data/one.fbin" <(printf '\1\0\0\0\1\0\0\0abcd')

server_start bench autovacuum=off
client() { PYTHONPATH=$repo "$BENCH_PYTHON" -B "$repo/bench/dense/client.py" "$@" 2>"$data/stderr"; }
search() { client search --queries "$data/queries.fbin" "$@"; }
exact() { client exact --queries "$data/queries.fbin" "$@"; }
measured() { awk -F'\t' -v measure="$1" '$2 == measure { print $3 }'; }

ok "the table is loaded" client load --base "$data/base.fbin"
is "$(sql "SELECT count(*), min(vector_dims(v)), max(id) FROM items")" "3000|128|2999" "with all rows"
is "$(exact --truth "$data/base.gt" | measured "recall of a sequential scan")" 1 \
	"exact search agrees with the ground truth"
is "$(exact --metric cosine --truth "$data/cosine.gt" | measured "recall of a sequential scan")" 1 \
	"by the cosine distance, too"
fails "and not with another's" exact --truth "$data/cosine.gt"
fails "a search that would not use the index is refused" search --truth "$data/base.gt" --ef-search 40
ok "for that reason" grep -q "does not use the index" "$data/stderr"

ok "the index is built" client index
output=$(search --truth "$data/base.gt" --ef-search 10,200 --clients 2)
at_least "$(measured "ef 200: recall@10" <<<"$output")" 0.95 "the index finds the nearest rows"
at_least "$(measured "ef 200: CPU per query" <<<"$output")" 1 "CPU time is measured"
at_least "$(sql "SELECT copy_searches FROM hnsw_copy_stats('nearest')")" 20 "searches use the packed copy"
output=$(client examples --queries "$data/queries.fbin" --ef-search 200 --rounds 1 --samples 10)
at_least "$(measured "ef 200: best_score: recall@10" <<<"$output")" 0.9 "queries by examples are measured"
at_least "$(measured "best_score : nearest, CPU at ef 200" <<<"$output")" 0.1 "beside nearest ones"
output=$(client insert --base "$data/more.fbin")
at_least "$(measured "WAL per row" <<<"$output")" 100 "WAL is measured"
is "$(sql "SELECT count(*), max(id) FROM items")" "3200|3199" "rows are inserted"
is "$(exact --truth "$data/all.gt" | measured "recall of a sequential scan")" 1 "the right ones"
at_least "$(client pages --queries "$data/queries.fbin" --samples 3 | measured "page accesses per query, warm")" 5 \
	"pages are counted"
at_least "$(client scan --queries "$data/queries.fbin" | measured "SELECT max(id): CPU per row")" 1 "a scan is timed"
at_least "$(client fill --base "$data/base.fbin" | measured "WAL per row")" 100 "an indexed table is filled"
is "$(sql "SELECT rows, pending_rows FROM hnsw_stats('nearest')")" "3000|0" "until no row is pending"
fails "an unknown option is refused" client scan --queries "$data/queries.fbin" --round 5

# ---- the client's scenarios, at a tiny size ----

run() { # SCENARIO...
	"$repo/bench/run" WORK="$tap_work" DATA="$data" PEERS=none SHARED_BUFFERS=32MB THREADS=0 N=1000 QUERIES=10 ROUNDS=1 \
		EF_SEARCH=40 PAGE_SAMPLES=1 INSERT_ROWS=50 PENDING_ROWS=50 VARIANTS=default ONLY='10 %' "$@"
}
reports() { # SCENARIO MEASURE LEAST [SYSTEM]
	at_least "$(grep -P "^${4:-vecext}\t" "$tap_work/bench-results/$1.tsv" | measured "$2")" "$3" "$1 reports $2"
}
ok "the scenarios run" run {search,filter}-c128
reports search-c128 "size of the copy" 0.1
reports search-c128 "ef 40: recall@10" 0.9 pages
for kind in independent "near the query" "far from it"; do
	reports filter-c128 "$kind, 10 %: recall@10" 1 "vecext, bitmap and sort"
done
ok "permissions are measured" run ONLY=policy-in application-c128
for form in join policy-in; do
	reports application-c128 "$form, 50 %: recall@10" 0.9
done
ok "payload indexes are measured" run payloads
for system in vecext column "array column"; do
	reports payloads "keyword: size" 16 "$system"
done
reports payloads "nested condition, 24 objects a row, indexes: two nested: size" 16
ok "targets are measured" run VARIANTS= ONLY= TARGETS='default 0.9 1' recall-c128
reports recall-c128 "copy, default: hnsw_recall" 0.9
for measure in recall@{1,10,100} "recall, "{10,1}" % match"; do
	reports recall-c128 "pages, 1.0, ef exact: $measure" 1
done
reports recall-c128 "largest CPU : by hand, with a target" 0.1
if in_long_run "the scenarios that only combine the commands above"; then
	ok "the other scenarios run" run {examples,pages,scarce,pending,insert,merge,memory,quantization,smallest}-c128 scan
	reports examples-c128 "ef 200: discover: recall@10" 0.5
	reports pages-c128 "at recall 0.95: pages read per query, cold" 5
	reports pending-c128 "50 rows pending, ef 40: recall@10" 0.9
	reports insert-c128 "insert: WAL per row, merged" 100
	reports quantization-c128 "smallest index at recall 0.95: size" 0.1
	reports scan "recall of a sequential scan" 1
	reports scarce-c128 "shared buffers a tenth of the index: page accesses per query, warm" 5
	reports merge-c128 "compact, table, ef 80: recall@10" 0.9
	reports memory-c128 "1/16 in memory, ef 40: recall@10" 0.9
	reports smallest-c128 "compact, table, ef 40: recall@10" 0.9
	ok "hnswlib is measured without parallel workers" run PEERS=hnswlib search-c128
	reports search-c128 "ef 40: recall@10" 0.9 hnswlib
fi

# ---- bench/run: its help and its scenarios agree ----

listed=$("$repo/bench/run" --help | sed -n '/^Scenarios:/,$ s/^  \([a-z]\+\).*/\1/p' | grep -vx all | sort -u)
at_least "$(wc -l <<<"$listed")" 20 "the help lists scenarios"
is "$listed" "$(sed -n 's/^scenario_\([a-z]*\)().*/\1/p' "$repo"/bench/scenarios/*.sh | sort)" "exactly those that exist"
for name in search scan-c128 search-text384 search-SET; do
	is "$("$repo/bench/run" "$name" 2>&1)" "bench/run: unknown scenario $name" "$name is refused before anything runs"
done

# ---- plots: of records as the programs print them, by tables.awk ----

section() { # SCENARIO, records on standard input
	printf '### %s\n\n`bench/run N=3000 %s` on a machine.\n\n' "$1" "$1"
	awk -v scenario="$1" -v targets="$repo/bench/report/targets" -f "$repo/bench/report/tables.awk"
	printf '\n<!-- end of %s -->\n' "$1"
}
record() { printf '%s\t%s\t%s\t%s\n' "$@"; }
curve() { record "$1" "$2ef 40: recall@10" "$3" ''; record "$1" "$2ef 40: queries per second" "$4" 1/s; }
{
	{ record vecext "build time" 9 s; curve vecext '' 0.95 2000; curve vecext '2 clients, ' 0.95 4100; curve hnswlib '' 0.9 500; } | section search-c128
	for share in 0.01 1 50; do
		for system in vecext 'vecext, bitmap and sort'; do
			record "$system" "independent, $share %: recall@10" 0.98 ''
			record "$system" "independent, $share %: queries per second" 1500 1/s
		done
	done | section filter-c768
	{ curve vecext 'HTTP, 1 connections, ' 0.97 1200; curve vecext 'gRPC, 1 connections, ' 0.97 1300; } | section grpc-c768
} >"$data/tables.md"
mkdir -p "$data/plots"
touch "$data/plots/stale.svg"
ok "plots are drawn of tables" "$repo/bench/report/plots" "$data/plots" "$data/tables.md"
is "$(cd "$data/plots" && echo *.svg)" "build.svg filter-c768.svg grpc-c768.svg search-c128.svg" "those that the tables suffice for"
ok "as XML" python3 -c 'import sys, xml.dom.minidom as x; [x.parse(f) for f in sys.argv[1:]]' "$data"/plots/*.svg
marks() { grep -c "<$2 class=\"c[0-9]" "$data/plots/$1.svg"; }
is "$(marks search-c128 circle)" 2 "a mark for each point of one client"
is "$(marks filter-c768 circle)" 12 "for each share of rows"
is "$(marks grpc-c768 rect)" 2 "and a bar for each interface"
is "$(grep -oE '>(3,000 vectors|.*gRPC|HTTP|.*hnswlib)' "$data"/plots/{grpc-c768,search-c128}.svg | wc -l)" 3 "legends name them"
recall_place() { sed -n "s/.*<circle class=\"c$1\" cx=\"\([0-9.]*\)\".*/\1/p" "$data/plots/search-c128.svg"; }
at_least "$(awk -v a="$(recall_place 0)" -v b="$(recall_place 2)" 'BEGIN { print a - b }')" 100 "what has more recall stands to the right"

done_testing
