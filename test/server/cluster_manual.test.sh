#!/bin/sh
# cluster_manual.test.sh: the recipes of docs/cluster/setup.md work as they are printed.
exec "$(dirname "$0")/../e2e/cluster/run.sh" manual.py
