#!/usr/bin/env bash
# quickstart.test.sh: `make quickstart` finds what it promises, twice in a row, what it
# leaves behind answers to the psql line that it prints, and what a reader makes there
# stays.
. "$(dirname "$0")/../harness/tap.sh"

VECEXT_STORAGE=$tap_work/storage VECEXT_PORT=$(free_port)
export VECEXT_STORAGE VECEXT_PORT
sidecar_stop() { "$repo/docs/quickstart/sidecar.sh" stop "$("$harness/server.sh" where "$VECEXT_STORAGE")"; }
trap 'sidecar_stop; tap_cleanup' EXIT
tap_servers+=(storage)
"$harness/server.sh" remove "$VECEXT_STORAGE"

# After the heading of the first search: a header, a rule, the best row.
best_of_first_search() { grep -A 3 '^Which function gives' <<<"$1" | tail -n 1 | cut -d '|' -f 1 | tr -d ' '; }

output=$("$repo/docs/quickstart/run.sh" 2>&1)
is "$?" 0 "the quickstart succeeds"
is "$(best_of_first_search "$output")" abs "the absolute value is abs"
like "$output" 'Custom Scan \(Vector Search\)' "the plan of a search with a WHERE is shown"
at_least "$(awk '$1 == "function" && $2 == "|" { print $3; exit }' <<<"$output")" 2500 "functions are loaded"

is "$(curl -s "http://127.0.0.1:$VECEXT_PORT/collections/catalog" | grep -o '"status":"green"')" '"status":"green"' "the collection is there"
is "$(grep -o '"name": *"[a-z]*trim[a-z]*"' <<<"$output" | head -n 1 | grep -c .)" 1 "the API's search finds a function that trims"
like "$output" '"description": *"square root"' "the API searches the attached table"
like "$(curl -sL "$(sed -n 's/^Open the dashboard: //p' <<<"$output")")" 'dashboard[.]js' "the printed address has the dashboard"
line=$(sed -n 's/^ *\(psql -h .* demo\)$/\1/p' <<<"$output")
is "$($line -XAtc "SELECT count(*) > 3500 FROM catalog_docs")" t "the printed psql line works"
ok "and is printed before the sidecar is built" grep -qF "$line" <<<"${output%%== 5 of 6*}"
like "$(sed -n '/^SELECT/,/;$/p' "$repo/docs/README.md" | $line -XAt)" 'round\|round to nearest integer' "the manual's first example works"
like "$(sh -c "$(sed -n 's/^ *\(psql -h .* demo -c .*\)$/\1/p' <<<"$output")")" '\(3 rows\)' "the printed query of the collection works"

# What README invites the reader to make, and what may hang on the quickstart's own.
catalog() { curl -sf "http://127.0.0.1:$VECEXT_PORT/collections/catalog/points$1" -H 'Content-Type: application/json' "${@:2}"; }
$line -Xqc "CREATE DATABASE mine" -c "CREATE TABLE items (id bigint PRIMARY KEY, embedding vector(3))" \
	-c "INSERT INTO items VALUES (1, '[1,2,3]')" -c "CREATE VIEW types AS SELECT name FROM catalog_docs WHERE kind = 'type'"
catalog '?wait=true' -o /dev/null -X PUT -d "{\"points\": [{\"id\": 1000000, \"vector\": [1$(printf ',0%.0s' {2..384})], \"payload\": {\"name\": \"mine\"}}]}"
readers_own() {
	$line -XAtc "SELECT count(*) FROM pg_database WHERE datname = 'mine'" -c "SELECT * FROM items" -c "SELECT count(*) > 50 FROM types"
	catalog /1000000 | grep -o '"name": *"mine"' | tr -d ' '
}
kept=$'1\n1|[1,2,3]\nt\n"name":"mine"'
is "$(readers_own)" "$kept" "the reader makes a database, a table, a view and a point"

$line -Xqo /dev/null -c "CREATE INDEX ON items USING hnsw (embedding vector_l2_ops)" -c "$(grep -A 1 '^GRANT SELECT' "$repo/README.md")"
ok "README's two lines attach that table" wait_until 60 curl -sf "http://127.0.0.1:$VECEXT_PORT/collections/items/points/1"

output=$("$repo/docs/quickstart/run.sh" 2>&1)
is "$?" 0 "a second run succeeds beside the running server"
is "$(best_of_first_search "$output")" abs "and finds the same"
is "$(readers_own)" "$kept" "and keeps what the reader made"

sidecar_stop
fails "stopped, the sidecar does not answer" curl -sf "http://127.0.0.1:$VECEXT_PORT/"
"$harness/server.sh" stop "$VECEXT_STORAGE"
fails "stopped, the server does not answer" $line -XAtc "SELECT 1"

ok "both start again" "$repo/docs/quickstart/run.sh" start
is "$(readers_own)" "$kept" "with what the reader made"
VECEXT_STORAGE=$tap_work/none fails "there is nothing to start where nothing was made" "$repo/docs/quickstart/run.sh" start
done_testing
