#!/usr/bin/env bash
# cluster_scale.test.sh: a cluster works with many collections, shards and peers, and its costs grow no faster than they do.
# It runs the scenarios scale-* of bench/run, and judges only CPU time and memory, which a busy machine changes least.
. "$(dirname "$0")/../harness/tap.sh"


# measure KIND SMALL LARGE
measure() {
	kind=$1 small=$2 large=$3 records=$tap_work/$1.tsv
	ok "$small and $large $kind serve requests, fail over, are repaired and restart" run_scenario
}

run_scenario() {
	SIZES="$small $large" PATIENCE=600 "$repo/test/e2e/run.sh" ../../bench/cluster/scale.py "$kind" >"$records"
}

# grows_at_most FACTOR MEASURE: from the small size to the large one.
grows_at_most() {
	local growth
	growth=$(awk -F '\t' -v measure="$2" '$2 == measure { value[n++] = $3 }
		END { print (n == 2 && value[0] > 0 ? value[1] / value[0] : "not measured") }' "$records")
	at_most "$growth" "$1" "from $small to $large $kind, the growth of \"$2\""
}

# Each bound is about three times the growth that the work needs.
check_faults() { # FACTOR
	grows_at_most "$1" "update every shard after a peer is killed: CPU of all peers"
	grows_at_most "$1" "that peer starts and is repaired: CPU of all peers"
	grows_at_most "$1" "all peers restart: CPU of all peers"
}

measure collections 10 1000
grows_at_most 3 "idle peer: CPU of vecextd"
grows_at_most 8 "idle peer: private memory of vecextd"
grows_at_most 4 "set a metadata key: CPU of all peers"
grows_at_most 4 "create a collection: CPU of all peers"
grows_at_most 3 "upsert a point: CPU of all peers"
check_faults 300

measure shards 4 64
grows_at_most 3 "idle peer: CPU of vecextd"
grows_at_most 48 "create a collection: CPU of all peers"
grows_at_most 48 "search: CPU of all peers"
grows_at_most 4 "upsert a point: CPU of all peers"
check_faults 48

measure peers 3 9
grows_at_most 9 "idle peer: CPU of vecextd"
grows_at_most 9 "set a metadata key: CPU of all peers"
grows_at_most 4 "upsert a point: CPU of all peers"
check_faults 27 # each of three times as many shards costs a change of metadata

done_testing
