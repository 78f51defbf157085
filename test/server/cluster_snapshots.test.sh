#!/usr/bin/env bash
# cluster_snapshots.test.sh: peers create snapshots and recover from them, with shard keys and through crashes.
exec "$(dirname "$0")/../e2e/cluster/run.sh" snapshots.py
