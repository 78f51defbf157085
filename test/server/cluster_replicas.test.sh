#!/usr/bin/env bash
# cluster_replicas.test.sh: replicas as clients and operators see them, while peers fail and return.
exec "$(dirname "$0")/../e2e/cluster/run.sh" replicas.py
