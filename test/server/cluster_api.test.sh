#!/usr/bin/env bash
# cluster_api.test.sh: what three peers answer to operators, and that they share their metadata.
exec "$(dirname "$0")/../e2e/cluster/run.sh" api.py
