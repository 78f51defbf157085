#!/bin/sh
# audit_log.test.sh: the audit log records who was let in and who was refused, on all peers.
exec "$(dirname "$0")/../e2e/cluster/run.sh" audit_log.py
