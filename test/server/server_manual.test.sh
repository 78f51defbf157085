#!/bin/sh
# server_manual.test.sh: the manual's examples for a single vecextd work as they are printed.
exec "$(dirname "$0")/../e2e/cluster/run.sh" server_manual.py
