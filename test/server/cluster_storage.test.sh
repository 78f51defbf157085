#!/bin/sh
# cluster_storage.test.sh: what the peers of a cluster store, through crashes, locks and psql.
exec "$(dirname "$0")/../e2e/cluster/run.sh" storage.py
