#!/usr/bin/env bash
# text_search.test.sh: BM25 by an inverted index equals a plain computation, in random searches.
# SEED, a whole number, chooses other texts and queries.
. "$(dirname "$0")/inverted/lib.sh"

server_start main fsync=off
must -f "$repo/test/server/text_search/cases.sql" "ANALYZE docs"
seed="SELECT setseed(0.${SEED:-43})"
indexes="SET maintenance_work_mem = '1MB'; CREATE INDEX ON docs (tenant);
	CREATE INDEX docs_body ON docs USING inverted (body) WITH (pending_limit = 100000);
	CREATE INDEX docs_parts ON docs USING inverted (parts) WITH (pending_limit = 100000)"
merge="SELECT inverted_merge('docs_body'), inverted_merge('docs_parts')"

agrees() {
	ok "$1: scores are right" sql "$seed; CALL count_words(); CALL compare($(scaled "$2"))"
	no_rows "SELECT * FROM inverted_check('docs_body') UNION ALL SELECT * FROM inverted_check('docs_parts')" "$1: the indexes are clean"
}

must "$seed; CALL add_docs(500); $indexes; CALL add_docs(100); $merge; CALL add_docs(100)"
agrees "segments and pending rows" 100
must "DELETE FROM docs WHERE id % 3 = 0; UPDATE docs SET body = sentence(), parts = parts[2:] WHERE id % 7 = 0"
agrees "dead rows in a small index" 60
must "VACUUM docs"
agrees "after VACUUM" 40

must "$seed; CALL add_docs(5000); $merge; CALL add_docs(300)"
must -c "DELETE FROM docs WHERE id % 11 = 0" -c "VACUUM docs" \
	"SELECT inverted_merge('docs_body', true), inverted_merge('docs_parts', true); CALL add_docs(50)"
agrees "a large index" 60
must "SET maintenance_work_mem = '1MB'; REINDEX TABLE docs"
agrees "a build in parts" 30
at_least "$(sql "SELECT (100 * avg(is_used::int))::int FROM index_use")" 75 "most searches have used the indexes"
done_testing
