#!/bin/sh
# cluster_resharding.test.sh: collections gain and lose shards while clients work.
exec "$(dirname "$0")/../e2e/cluster/run.sh" resharding.py
