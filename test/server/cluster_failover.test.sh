#!/bin/sh
# cluster_failover.test.sh: replicas fail and return, one scene at a time.
exec "$(dirname "$0")/../e2e/cluster/run.sh" failover.py
