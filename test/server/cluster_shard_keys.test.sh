#!/bin/sh
# cluster_shard_keys.test.sh: custom sharding, and the promotion of tenants.
exec "$(dirname "$0")/../e2e/cluster/run.sh" shard_keys.py
