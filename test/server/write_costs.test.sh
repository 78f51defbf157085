#!/bin/sh
# write_costs.test.sh: vecextd writes unchanged vectors and texts only once, and gives its log's space back.
exec "$(dirname "$0")/../e2e/cluster/run.sh" write_costs.py
