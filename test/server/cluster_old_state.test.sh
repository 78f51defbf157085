#!/usr/bin/env bash
# cluster_old_state: a peer with an older disk or with old metadata loses no update and serves no old data.
exec "$(dirname "$0")/../e2e/cluster/run.sh" old_state.py
