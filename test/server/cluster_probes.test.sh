#!/bin/sh
# cluster_probes.test.sh: health checks answer while every worker and pooled connection is busy.
exec "$(dirname "$0")/../e2e/cluster/run.sh" probes.py
