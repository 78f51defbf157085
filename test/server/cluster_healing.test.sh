#!/bin/sh
# cluster_healing.test.sh: a cluster replaces lost replicas, fills new peers and minds zones by itself.
exec "$(dirname "$0")/../e2e/cluster/run.sh" healing.py
