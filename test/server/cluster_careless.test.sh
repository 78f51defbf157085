#!/usr/bin/env bash
# cluster_careless.test.sh: no mistake of an operator loses data. See test/e2e/history/README.md.
exec "$(dirname "$0")/../e2e/cluster/run.sh" ../history/careless.py
