#!/bin/sh
# cluster_pooler.test.sh: a single node and peers reach PostgreSQL through PgBouncer.
exec "$(dirname "$0")/../e2e/cluster/run.sh" pooler.py
