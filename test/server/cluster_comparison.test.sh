#!/usr/bin/env bash
# cluster_comparison: damaged replicas are found, reported and repaired.
# VECEXTD_BEFORE names a sidecar without the comparison, which then joins the cluster too.
exec "$(dirname "$0")/../e2e/cluster/run.sh" comparison.py
