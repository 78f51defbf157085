#!/usr/bin/env bash
# cluster_etcd_versions: a change of etcd does not stop consensus.
# NEXT_ETCD names an etcd of the series after the installed one, which the cluster then goes to and back from.
exec "$(dirname "$0")/../e2e/cluster/run.sh" etcd_versions.py
