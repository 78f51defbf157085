#!/usr/bin/env bash
# inspect_indexes.test.sh: the health and the recall of indexes, on one node and through any peer.
# VECEXTD_BEFORE names a sidecar without these routes, which then joins the cluster too.
exec "$(dirname "$0")/../e2e/cluster/run.sh" inspect_indexes.py
