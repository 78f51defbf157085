#!/usr/bin/env bash
# cluster_mistakes: copied and wiped storages, wrong addresses and ailing peers do the cluster no harm.
exec "$(dirname "$0")/../e2e/cluster/run.sh" mistakes.py
