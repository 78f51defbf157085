#!/bin/sh
# cluster_full_disk.test.sh: a node or peer with a full disk refuses new data, and does everything else.
exec "$(dirname "$0")/../e2e/cluster/run.sh" full_disk.py
