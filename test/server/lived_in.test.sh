#!/usr/bin/env bash
# lived_in.test.sh: restarts, backups, dumps, moves and healing leave an application in the same database whole.
exec "$(dirname "$0")/../e2e/cluster/run.sh" lived_in.py
