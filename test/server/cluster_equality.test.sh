#!/usr/bin/env bash
# cluster_equality.test.sh: three peers answer exactly as one node does. SEED chooses the random
# cases, and VECEXT_TEST_SCALE multiplies their number.
exec "$(dirname "$0")/../e2e/cluster/run.sh" equality.py
