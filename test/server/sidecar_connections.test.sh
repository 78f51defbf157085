#!/bin/sh
# sidecar_connections.test.sh: an external PostgreSQL is silent, frozen, or has short timeouts.
exec "$(dirname "$0")/../e2e/cluster/run.sh" connections.py
