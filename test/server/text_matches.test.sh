#!/usr/bin/env bash
# text_matches.test.sh: @@ and && by an inverted index equal a plain scan, in random queries of every syntax.
. "$(dirname "$0")/text_matches/lib.sh"

server_start main fsync=off
must "CREATE EXTENSION vecext"
load_docs
must "CREATE INDEX docs_fields ON docs USING inverted ((ARRAY[title, body]) text_array_bm25_ops (weights = '[3, 1]'))"
ok "the operator does what the syntax means" seeded "CALL compare_with_meaning($(scaled 150))"
agrees "segments and pending rows" 120

server_standby standby main fsync=off
use main
seeded "DELETE FROM docs WHERE id % 3 = 0 OR body ~ 'imoigt'; UPDATE docs SET body = sentence(), parts = parts[2:] WHERE id % 7 = 0"
agrees "dead rows" 60
must "VACUUM docs"
seeded "CALL add_docs(100)"
agrees "after VACUUM" 60

position=$(sql "SELECT pg_current_wal_flush_lsn()")
use standby
eventually "pg_last_wal_replay_lsn() >= '$position'" || bail_out "the standby does not catch up"
agrees "on a standby" 40
server_stop standby

use main
if in_long_run "several regions of documents, with columns"; then
	seeded "CALL add_docs(80000); SET maintenance_work_mem = '1MB'; REINDEX TABLE most; ANALYZE docs"
	VECEXT_TEST_SCALE=1 agrees "a large index that was built in parts" 40
fi
done_testing
