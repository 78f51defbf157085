#!/usr/bin/env bash
# dense_lists_released.test.sh: lists of version 0.4.0 with a poor centre open, and VACUUM mends them.
# STAGE_BIN_BEFORE names a staged PostgreSQL with that version, which spares its build.
# shellcheck source=test/server/inverted/models.sh
. "$(dirname "$0")/inverted/models.sh"
. "$harness/old_version.sh"

old_stage_bin=${STAGE_BIN_BEFORE:-}
[ -n "$old_stage_bin" ] || build_old_version 1c1f61aa
STAGE_BIN=$old_stage_bin server_start main fsync=off
load_models
model_table "$(rows_of 1 600)"
must -c "DELETE FROM items" -c "VACUUM items" "INSERT INTO items $(rows_of 2 7000); SELECT inverted_merge('items_v');
	INSERT INTO items $(rows_of 2 7500 7001)"
at_least "$(sql "SELECT excess(2)")" 3 "the old version keeps the centre of deleted rows"
cost="SELECT distances, recall FROM cost_of('items', 2, 'v <->')"
before=$(sql "$cost")

server_crash main
server_start main fsync=off
is "$(sql "$cost")" "$before" "the new library searches its segments and pending rows as before"

# VACUUM replaces the centre, but leaves the codes while half of the rows wait for their removal.
hold_snapshot
must -c "UPDATE items SET v = v + array_fill(0.001, '{128}')::vector" "VACUUM items"
end_snapshot

server_stop main
STAGE_BIN=$old_stage_bin server_start main fsync=off
is "$(sqlstate "$cost")" 0A000 "the old version refuses an index with two centres"

server_stop main
server_start main fsync=off
must "VACUUM items"
as_new "after the next VACUUM" 2
before=$(sql "$cost")

server_crash main
STAGE_BIN=$old_stage_bin server_start main fsync=off
is "$(sql "$cost")" "$before" "the old version reads the mended index"
done_testing
