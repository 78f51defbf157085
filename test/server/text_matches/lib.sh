# lib.sh: the table and the comparison that the suites text_matches and text_released share.
# SEED, a whole number, chooses other texts and queries.
# shellcheck shell=bash source=test/server/inverted/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../inverted/lib.sh"

seeded() { sql "DO 'BEGIN PERFORM setseed(0.${SEED:-64} / ($tap_cases + 1.0)); END'; $1"; }
merge="SELECT inverted_merge(i) FROM leaves() i"

# load_docs: two segments and pending rows in each index.
load_docs() {
	local column indexes="CREATE INDEX docs_tenant ON docs (tenant)"
	for column in body parts sparse; do
		indexes+="; CREATE INDEX docs_$column ON docs USING inverted ($column) WITH (pending_limit = 100000)"
	done
	must -f "$repo/test/server/text_matches/cases.sql" "SELECT"
	seeded "CALL add_docs(600); $indexes; CALL add_docs(30); $merge; CALL add_docs(100); ANALYZE docs" >/dev/null
}

# agrees WHEN SEARCHES
agrees() {
	at_least "$(seeded "SELECT compare($(scaled "$2"))")" 30 "$1: indexes answer as a plain scan does"
	no_rows "SELECT i, message FROM leaves() i, inverted_check(i)" "$1: they are clean"
}
