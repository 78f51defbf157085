#!/usr/bin/env bash
# cluster_backups.test.sh: backups of a whole cluster at one moment, their restores and their schedule.
exec "$(dirname "$0")/../e2e/cluster/run.sh" backups.py
