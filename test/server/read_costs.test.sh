#!/bin/sh
# read_costs.test.sh: vecextd's reads touch about as many buffers at ten times the points.
exec "$(dirname "$0")/../e2e/cluster/run.sh" read_costs.py
