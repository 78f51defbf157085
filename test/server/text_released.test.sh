#!/usr/bin/env bash
# text_released.test.sh: the inverted indexes and stored queries of version 0.2.0 work without REINDEX.
# STAGE_BIN_BEFORE names a staged PostgreSQL with that format, which spares its build.
. "$(dirname "$0")/text_matches/lib.sh"
. "$harness/old_version.sh"

old_stage_bin=${STAGE_BIN_BEFORE:-}
[ -n "$old_stage_bin" ] || build_old_version c87227bd
STAGE_BIN=$old_stage_bin server_start main fsync=off
must "CREATE EXTENSION vecext VERSION '0.2.0'"
load_docs
must "CREATE TABLE saved AS SELECT to_textquery('woc hthtdr', 'docs_body') AS query"
best="SET enable_seqscan = off; SELECT id, body <#> (TABLE saved) FROM docs WHERE body @@ (TABLE saved) ORDER BY 2, 1 LIMIT 20"
before=$(sql "$best")
is "$(wc -l <<<"$before")" 20 "the old version finds rows"

server_crash main
server_start main fsync=off
is "$(sql "$best")" "$before" "the new library finds them before the extension is updated"
must "ALTER EXTENSION vecext UPDATE"
is "$(sql "$best")" "$before" "and afterwards"
is "$(sql "SELECT to_textquery('woc hthtdr', 'docs_body')")" "$(sql "TABLE saved")" "a query has its old form"
agrees "old files" 100
seeded "CALL add_docs(300); $merge; CALL add_docs(50); DELETE FROM docs WHERE id % 9 = 0" >/dev/null
agrees "with new rows" 60

mistyped="SET client_min_messages = notice; SELECT websearch_to_textquery('imoitg', 'docs_body', typos => true)"
like "$(sql "$mistyped" 2>&1)" "too old to know its words" "typos get a notice"
must "REINDEX TABLE docs"
like "$(sql "$mistyped")" '"imoigt"' "and work after REINDEX"
done_testing
