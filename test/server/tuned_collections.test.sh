#!/bin/sh
# tuned_collections.test.sh: no setting from Qdrant's guides makes vecextd's searches scan the table.
exec "$(dirname "$0")/../e2e/cluster/run.sh" tuned_collections.py
