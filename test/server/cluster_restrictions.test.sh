#!/bin/sh
# cluster_restrictions.test.sh: every stage of a read obeys its filters, shard keys and token.
exec "$(dirname "$0")/../e2e/cluster/run.sh" restrictions.py
