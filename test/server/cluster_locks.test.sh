#!/usr/bin/env bash
# cluster_locks.test.sh: the write lock, on a single node and on three peers.
exec "$(dirname "$0")/../e2e/cluster/run.sh" locks.py
