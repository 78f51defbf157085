#!/usr/bin/env bash
# run.sh: `make cluster-demo`. Starts three peers on this machine, each with its own PostgreSQL,
# and spreads a collection with two replicas over them. It kills a peer, searches and writes
# without it, and brings it back. It may be run again, and beside the quickstart. It drops nothing.
#
# usage: run.sh          all of it
#        run.sh stop     part of `make stop`
#
#   VECEXT_STORAGE         the files go to its folder cluster-demo (./storage)
#   VECEXT_CLUSTER_PORTS   three REST ports ("6343 6353 6363"); a peer takes the next two as well
#   VECEXTD, STAGE_BIN     a sidecar and a PostgreSQL with vecext to use instead of building them
set -euo pipefail
cd "$(dirname "$0")/../.."
. test/harness/place.sh
. docs/quickstart/progress.sh
. docs/cluster-demo/peers.sh
storage=${VECEXT_STORAGE:-$PWD/storage}/cluster-demo

step() { printf '\n== %s\n' "$*"; }

# call PEER METHOD PATH: sends standard input and prints the answer. As any client of a cluster
# should, it repeats a request that gets a 5xx status.
call() {
	local body answer deadline=$((SECONDS + 120))
	body=$(cat)
	until answer=$(printf %s "$body" | curl -s --noproxy '*' --fail-with-body -m 120 -w ' %{http_code}' \
		-X "$2" "$(url_of "$1")$3" -H 'Content-Type: application/json' --data-binary @-); do
		[[ ${answer##* } = 5* && $SECONDS -lt $deadline ]] || fail "$2 $(url_of "$1")$3 failed: $answer"
		echo "Repeating $2 $3 after status ${answer##* }." >&2
		sleep 1
	done
	echo "${answer% *}"
}

# sql PEER [psql's arguments]
sql() { psql -Xq -v ON_ERROR_STOP=1 -P pager=off -P footer=off -h "$(socket_of "$1")" -p 5432 -U postgres -d postgres "${@:2}"; }

show_sql() {
	echo "peer $1=# $2"
	sql "$1" -c "$2"
}

build() {
	[ -n "${VECEXTD:-}" ] || compile build/cluster.log cluster
	VECEXTD=$(realpath "${VECEXTD:-build/cluster/vecextd}")
	[ -z "${STAGE_BIN:-}" ] || return 0
	compile build/build.log all
	STAGE_BIN=$(test/harness/stage.sh "$where/postgresql")
}

# has_all_replicas PEER: in its view, each shard has two active replicas or more, and no others.
has_all_replicas() {
	[ "$(sql "$1" -At -c "SELECT bool_and(active_replicas >= greatest(replicas, 2))
		FROM qdrant_cluster.shards WHERE collection = 'catalog'")" = t ]
}

await_replicas() {
	local deadline=$((SECONDS + 300))
	until has_all_replicas 1 && has_all_replicas 2 && has_all_replicas 3; do
		((SECONDS < deadline)) || fail "Some replicas are not active; see $(url_of 1)/collections/catalog/cluster."
		sleep 0.2
	done
}

create() {
	if [[ $(call 1 GET /collections/catalog/exists </dev/null) != *'"exists":true'* ]]; then
		call 1 PUT '/collections/catalog?timeout=60' >/dev/null \
			<<<'{"vectors": {"size": 384, "distance": "Cosine"}, "shard_number": 3, "replication_factor": 2}'
	elif [ "$(sql 1 -At -c "SELECT min(replicas) FROM qdrant_cluster.shards WHERE collection = 'catalog'")" = 1 ]; then
		echo "The collection exists, but lacks replicas. Adding them."
		call 1 PATCH '/collections/catalog?timeout=60' >/dev/null <<<'{"params": {"replication_factor": 2}}'
		[[ $(call 1 GET /cluster/rebalance </dev/null) = *'"status":"running"'* ]] ||
			call 1 POST /cluster/rebalance >/dev/null <<<'{"restore_replicas": true}'
		while [[ $(call 1 GET /cluster/rebalance </dev/null) = *'"status":"running"'* ]]; do sleep 0.2; done
	fi
	await_replicas
}

load() {
	local batch
	sql 1 -At -f docs/cluster-demo/points.sql | while IFS= read -r batch; do
		call 1 PUT '/collections/catalog/points?wait=true' <<<"$batch" >/dev/null
	done
	call 3 POST /collections/catalog/points/count <<<'{}' | sed 's/.*"count":\([0-9]*\).*/Peer 3 counts \1 points./'
}

# write_notes PEER: twenty points, so that each shard gets some.
write_notes() {
	sql "$1" -At -f docs/cluster-demo/notes.sql | call "$1" PUT '/collections/catalog/points?wait=true' |
		sed "s|^|PUT $(url_of "$1")/collections/catalog/points: |"
}

# search PEER TEXT
search() {
	local vector answer
	vector=$(sql "$1" -At -v text="$2" <<<"SELECT to_json(hash_embed(:'text', 384)::real[])")
	echo "POST $(url_of "$1")/collections/catalog/points/query: \"$2\""
	answer=$(call "$1" POST /collections/catalog/points/query <<<"{\"query\": $vector, \"limit\": 3, \"with_payload\": true}")
	sql "$1" -v answer="$answer" <<<"SELECT payload->>'name' AS name, payload->>'description' AS description, score
		FROM json_to_recordset(:'answer'::json->'result'->'points') AS hit (payload json, score numeric(4, 3))"
}

if [ "${1:-}" = stop ]; then
	[ -d "$storage" ] || exit 0
	where=$(place "$storage")
	stop_peers
	exit
fi
[ $# = 0 ] || fail "usage: run.sh [stop]"
read_ports
where=$(place "$storage")

step "1 of 7: build the sidecar and the extension (minutes the first time; logs in build/)"
build

step "2 of 7: start three peers in ${where#"$PWD"/}"
stop_peers
start_peers

step "3 of 7: create three shards with two replicas each, and load PostgreSQL's function descriptions"
create
load

step "4 of 7: search through each peer"
for peer in 1 2 3; do
	search $peer 'remove spaces from both ends'
done

step "5 of 7: kill peer 3; searches and writes go on"
kill_peer 3
search 1 'remove spaces from both ends'
write_notes 1
search 2 'written while peer 3 was down'

step "6 of 7: start peer 3 again; it catches up"
launch_peer 3
await_peer 3
await_replicas
search 3 'written while peer 3 was down'

step "7 of 7: look at the cluster from psql, and join the collection with a table"
show_sql 1 'SELECT * FROM qdrant_cluster.peers'
show_sql 1 'SELECT * FROM qdrant_cluster.replicas'
for peer in 1 2 3; do
	show_sql $peer 'SELECT count(*) AS local_points FROM qdrant_local.catalog'
done
show_sql 2 "SELECT p.proname AS joined, pg_get_function_result(p.oid) AS result, d.payload->>'description' AS description
    FROM qdrant.catalog d JOIN pg_proc p ON d.id = p.oid::bigint WHERE d.payload->>'name' LIKE '%trim'
    ORDER BY d.vector <=> hash_embed('remove spaces from both ends', 384) LIMIT 3"

cat <<END
The three peers keep running. To go on:

    curl $(url_of 1)/cluster
    curl $(url_of 2)/collections/catalog/cluster
    curl $(url_of 3)/collections/catalog/points/query -d '{"query": 885, "limit": 3, "with_payload": true}'
    psql -h $(printf %q "$(socket_of 1)") -U postgres -c 'SELECT id, payload FROM qdrant.catalog LIMIT 3'

Open the dashboard: $(url_of 1)/dashboard
Stop them with: make stop      (make cluster-demo starts them again; their files: $where)
END
