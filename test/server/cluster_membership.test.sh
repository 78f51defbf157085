#!/usr/bin/env bash
# cluster_membership: peers join, move, lose their storage or their majority, and are removed.
exec "$(dirname "$0")/../e2e/cluster/run.sh" membership.py
