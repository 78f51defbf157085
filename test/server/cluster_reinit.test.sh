#!/usr/bin/env bash
# cluster_reinit: a cluster goes on after it has lost its majority, and peers return with their tables.
exec "$(dirname "$0")/../e2e/cluster/run.sh" reinit.py
