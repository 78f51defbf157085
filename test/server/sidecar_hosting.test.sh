#!/bin/sh
# sidecar_hosting.test.sh: any user id, a read-only root, the health check, and SQL over TCP.
exec "$(dirname "$0")/../e2e/cluster/run.sh" hosting.py
