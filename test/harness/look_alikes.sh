#!/usr/bin/env bash
# look_alikes.sh: runs look_alikes.sql for the words in the sources of vecextd. A second run changes nothing.
#
# usage: look_alikes.sh CONNINFO    of a superuser, in a database that has the extension
#
# With LOOK_ALIKES=yes, sidecar.sh and peers.py run it after each start of a vecextd with its own PostgreSQL.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cd "$here/../.."
words=$(grep -rhoE '\b[a-z][a-z0-9_]+\b' cluster/{collection,maintenance,postgres,shard,snapshot} sql/fdw --include='*.cpp' --include='*.sql' | sort -u | tr '\n' ' ')
exec "$STAGE_BIN/psql" -Xq -v ON_ERROR_STOP=1 -v words="$words" -f "$here/look_alikes.sql" "$1"
