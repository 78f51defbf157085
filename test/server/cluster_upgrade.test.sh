#!/bin/sh
# cluster_upgrade.test.sh: peers restart one at a time, and a request that is repeated once never fails.
exec "$(dirname "$0")/../e2e/cluster/run.sh" upgrade.py
