#!/usr/bin/env bash
# cluster_remote_shards.test.sh: requests to a shard whose peer is slow, busy, dead or removed.
exec "$(dirname "$0")/../e2e/cluster/run.sh" remote_shards.py
