#!/bin/sh
# cluster_impaired.test.sh: shards go on while a peer runs but cannot do all of its work.
exec "$(dirname "$0")/../e2e/cluster/run.sh" impaired.py
