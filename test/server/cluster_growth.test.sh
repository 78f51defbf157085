#!/bin/sh
# cluster_growth.test.sh: more peers than voters, and a collection of 2,000 shards.
exec "$(dirname "$0")/../e2e/cluster/run.sh" growth.py
