#!/bin/sh
# cluster_processes.test.sh: vecextd as process 1 of a container, and beside processes that end.
exec "$(dirname "$0")/../e2e/cluster/run.sh" processes.py
