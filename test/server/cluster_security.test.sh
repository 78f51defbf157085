#!/usr/bin/env bash
# cluster_security: real peers with TLS and keys, the peers they refuse, and a peer that freezes.
exec "$(dirname "$0")/../e2e/cluster/run.sh" security.py
