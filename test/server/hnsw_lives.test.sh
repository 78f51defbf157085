#!/usr/bin/env bash
# hnsw_lives.test.sh: an index stays good at every stage of a table's random life (test/compare/lives).
# LIVES lists the lives: SEED for a tended one, hnsw:SEED or inverted:SEED for an untended one.
# In the long run the seeds begin at SEED.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"
. "$harness/embeddings.sh"

export PYTHONDONTWRITEBYTECODE=1 OPENBLAS_NUM_THREADS=1

# Version 0.3.0 fails each of these: 5 by zero vectors, 50 by queries unlike the rows, 88 by ordered inserts and by
# an often updated row, and 242 by outliers. 514 drifts by inner product. A change to what lives draw needs new seeds
# that do the same.
seeds="5 50 88 101 242 514" long=()
# Version 0.4.0 fails each of these: 45 by the size of its file, 64 by autovacuum without temporary space, 76 by an
# insert that merges the whole backlog and by inverted_recall, 152 by removed versions of rows, and 126 by the centre
# of deleted test rows.
seeds+=" inverted:45 inverted:64 inverted:76 inverted:152 hnsw:126"
# In 53, NULLs keep autovacuum away. In 260, VACUUM frees the heads of often updated rows.
seeds+=" hnsw:53 hnsw:260"
# In 5003, the last rows of a new model stay pending. In 70073, late rows draw searches away from the topics.
seeds+=" inverted:5003 hnsw:70073"
# In 81015, VACUUM repairs short rows beside long ones, which win all searches.
seeds+=" hnsw:81015"
# In 45, deleted rows hide that a filtered query points away from the rows.
seeds+=" 45"
if in_long_run "fresh lives, with large tables, real embeddings and targets of recall"; then
	seeds=$(seq -s ' ' "${SEED:-1}" $((${SEED:-1} + $(scaled 6) - 1))) long=(--long)
	for seed in $(seq "${SEED:-1}" $((${SEED:-1} + $(scaled 2) - 1))); do seeds+=" hnsw:$seed inverted:$seed"; done
	# Codes cannot order the far queries of these large tables. In 12005, invisible rows also use up a quota.
	# In 2701058, the lists of outliers rank last for their own rows.
	seeds+=" 12002 12005 2701058"
	# In 31031, a crash loses the free space map. In 41075, versions of neighbours crowd the sample of k-means.
	# In 41059, no worker merges the last rows of a new model, and NULLs keep autovacuum away.
	seeds+=" inverted:31031 inverted:41075 hnsw:41059"
	# In 31018, short rows surround long ones. In 41031, rows are merged while a curve is measured.
	# In 41038 and 41056, the nearest nodes hide that a query is far. In 62006, deleted rows were the only ways
	# between groups. In 61017, long rows make the copy's codes seem too coarse.
	seeds+=" hnsw:31018 hnsw:41031 hnsw:41038 hnsw:41056 hnsw:62006 hnsw:61017"
	# In 10904018, zero vectors crowd the plan of a bulk merge. In 10904008 and 130008, many rows share an isolated vector.
	# In 10905031, a low target meets blind codes. In 130154, zero vectors answer the queries against the rows.
	seeds+=" 10904018 10904008 130008 10905031 130154"
	# In 130153, outliers answer the queries against the rows. In 2701037, a high target meets many dead rows.
	# In 2701076, pending rows compete with estimates that are mostly error.
	# In 131027, VACUUM removes the popular nodes. 131032 is like 130153, without a centre.
	seeds+=" 130153 2701037 2701076 131027 131032"
	# In 131033 and 135026, the lists of a build drop outliers. In 135027, a high target meets dead rows in the copy.
	seeds+=" 131033 135026 135027"
	# In 133028, filtered walks begin among zero vectors.
	seeds+=" 133028"
	# In 106014 and 133013, later topics hide outliers.
	seeds+=" 106014 133013"
	require_embeddings
fi
read -ra lives <<<"${LIVES:-$seeds}"

python_client python || skip_all "psycopg: $missing"
export PYTHONPATH=$repo/test/compare/postgres:$repo/test/e2e/python

# lead NAME PATTERN [SETTING...]: leads the lives whose names match, on a server of their own.
lead() {
	local name=$1 chosen
	mapfile -t chosen < <(printf '%s\n' "${lives[@]}" | grep -E "$2")
	[ ${#chosen[@]} != 0 ] || return 0
	server_start "$name" fsync=off "${@:3}"
	sql "CREATE EXTENSION vecext; CREATE EXTENSION pageinspect"
	adopt "$name" "$client_dir/bin/python" "$repo/test/compare/lives/lives.py" --lives "${chosen[@]}" "${long[@]}" \
		--log "$(server_log "$name")" \
		--restart "$harness/server.sh" as "$tap_work/$name" "$STAGE_BIN/pg_ctl" restart --silent --timeout=300 \
		--pgdata="$(server_data "$name")" --log="$(server_log "$name")"
	server_stop "$name"
}

lead tended '^[^:]*$'
lead untended : "${background_work[@]}"
done_testing
