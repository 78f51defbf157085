#!/bin/sh
# cluster_external_postgres.test.sh: peers use existing PostgreSQL servers, which restart and fail over.
exec "$(dirname "$0")/../e2e/cluster/run.sh" external_postgres.py
