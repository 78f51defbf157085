#!/bin/bash
# docker-entrypoint.sh: stands in for the official image's entry point. It fills an empty volume and starts the server.
set -eu
[ "$1" = postgres ] || exec "$@"
if [ "$EUID" = 0 ]; then
	chown -R postgres "$PGDATA"
	exec gosu postgres "$0" "$@"
fi
[ -s "$PGDATA/PG_VERSION" ] ||
	initdb --username="${POSTGRES_USER:-postgres}" --pwfile=<(echo "$POSTGRES_PASSWORD") --auth-host=scram-sha-256
exec "$@"
