#!/usr/bin/env bash
# portable.test.sh: the extension works with the portable form of vecext/platform.h.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/relink.sh"
own_stage

linux_calls() { nm -Du "$1" | grep -cE ' (madvise|mincore|ioctl|getauxval|shm(get|at)|posix_f(advise|allocate)(64)?)@'; }
library=$("$STAGE_BIN/pg_config" --pkglibdir)/vecext.so
ok "the portable form builds" relink src/core/platform/posix.cpp
at_least "$(linux_calls "$repo/vecext.so")" 5 "the usual library has calls of Linux"
is "$(linux_calls "$library")" 0 "and this one has none"

server_start portable shared_preload_libraries=vecext
sql "CREATE EXTENSION vecext; SELECT setseed(0.5); CREATE TABLE t (id int, v vector(32));
	CREATE PROCEDURE fill(first int, last int) LANGUAGE sql AS
	'INSERT INTO t SELECT i, ARRAY(SELECT random() FROM generate_series(1, 32) WHERE i > 0) FROM generate_series(first, last) i';
	CALL fill(1, 12000)" >/dev/null
like "$(sql "SET maintenance_work_mem = '1MB'; CREATE INDEX t_v ON t USING hnsw (v vector_l2_ops)" 2>&1)" \
	maintenance_work_mem "a build that outgrows its memory goes on in files"
sql -c "CALL fill(12001, 14000)" -c "DELETE FROM t WHERE id % 10 = 1" "VACUUM ANALYZE t"
at_least "$(sql "SELECT count(*) FROM t a WHERE id % 100 = 0 AND id = (SELECT id FROM t ORDER BY v <-> a.v LIMIT 1)")" 135 \
	"searches find old and new rows"
no_rows "SELECT * FROM hnsw_check('t_v')" "the index is sound"
is "$(sql "SELECT bytes > 0 AND cached_bytes <= buffered_bytes FROM relation_memory('t_v')")" t "the kernel's cache counts as empty"
is "$(grep -c 'packed copy' "$(server_log portable)")" 0 "nothing tries to make a packed copy"
done_testing
