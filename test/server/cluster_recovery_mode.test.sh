#!/usr/bin/env bash
# cluster_recovery_mode: a peer in recovery mode votes, but leaves its points alone.
exec "$(dirname "$0")/../e2e/cluster/run.sh" recovery_mode.py
