#!/bin/sh
# cluster_transfers.test.sh: replicas are moved, copied, dropped and rebalanced while clients work.
exec "$(dirname "$0")/../e2e/cluster/run.sh" transfers.py
