#!/bin/sh
# cluster_history_upkeep.test.sh: cluster_history, while the cluster heals and balances itself.
HISTORY_UPKEEP=yes exec "$(dirname "$0")/cluster_history.test.sh"
