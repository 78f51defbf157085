#!/usr/bin/env bash
# run.sh: `make quickstart`. Builds the extension and the sidecar, starts a private
# PostgreSQL in ./storage, loads the catalog's descriptions of functions, operators
# and types, and searches them by SQL and through Qdrant's API. May be run again: it
# loads only what is missing and drops nothing. VECEXT_STORAGE names another place than
# ./storage, VECEXT_PORT another port than 6333.
#
# usage: run.sh          all of it
#        run.sh start    `make start`: only starts what was built and loaded before
set -euo pipefail
cd "$(dirname "$0")/../.."
server=test/harness/server.sh
storage=${VECEXT_STORAGE:-$PWD/storage}
port=${VECEXT_PORT:-6333}
url=http://127.0.0.1:$port
. docs/quickstart/progress.sh

step() { printf '\n== %s\n' "$*"; }
run_psql() { psql -Xq -v ON_ERROR_STOP=1 -P pager=off -P footer=off "$@"; }

start_postgresql() {
	STAGE_BIN=$(test/harness/stage.sh "$storage/postgresql")
	export STAGE_BIN
	$server start "$storage" vecext.measure_recall=on
	eval "$($server env "$storage")"
	where=$($server where "$storage")
}

start_vecextd() {
	docs/quickstart/sidecar.sh start "$where" "$port"
	echo "vecextd listens on $url"
}

how_to_go_on() {
	local database
	database=$(run_psql -At -c "SELECT datname FROM pg_database WHERE datname = 'api'")
	cat <<END

Both servers keep running. To go on:

    psql -h $PGHOST -U postgres demo

    SELECT name, arguments, description FROM catalog_docs
    ORDER BY embedding <=> hash_embed('round to the nearest integer', 384) LIMIT 5;

    curl $url/collections/catalog
    curl $url/collections/catalog/points/query -d '{"query": 1051, "limit": 3, "with_payload": true}'
    psql -h $PGHOST -U postgres ${database:-demo} -c 'SELECT id, payload FROM qdrant.catalog LIMIT 3'

Open the dashboard: $url/dashboard
Stop them with: make stop      (make start starts them again; their files: $where)
END
}

if [ "${1:-}" = start ]; then
	[ -e vecext.so ] && [ -e build/cluster/vecextd ] && [ -e "$($server where "$storage")/data" ] ||
		{ echo "There is nothing to start yet: make quickstart" >&2; exit 1; }
	start_postgresql
	start_vecextd
	how_to_go_on
	exit
fi

step "1 of 6: build the extension (build.log in build/)"
compile build/build.log all

step "2 of 6: start PostgreSQL in ${storage#"$PWD"/} (on a Unix socket; no other server is touched)"
start_postgresql
[ "$where" = "$storage" ] || echo "The server's user cannot reach $storage; its files are in $where."
run_psql -At -c 'SELECT version()'

step "3 of 6: load and embed what this server's catalog says of its own functions, operators and types"
[ -n "$(run_psql -At -c "SELECT 1 FROM pg_database WHERE datname = 'demo'")" ] || createdb demo
run_psql -d demo -1 -f docs/quickstart/load.sql

step "4 of 6: search"
run_psql -d demo -f docs/quickstart/search.sql
printf '\nSQL works now. Try it in another terminal: psql -h %s -U postgres demo\n' "$PGHOST"

step "5 of 6: build the sidecar, which serves Qdrant's API (minutes at the first time; build/cluster.log)"
compile build/cluster.log cluster
start_vecextd

step "6 of 6: search the same table through the API, and load a collection"
docs/quickstart/attach.sh "$url"
docs/quickstart/api.sh "$url"
how_to_go_on
