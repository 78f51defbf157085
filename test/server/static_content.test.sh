#!/usr/bin/env bash
# static_content.test.sh: which pages a sidecar serves at /dashboard, and what its log says of that.
exec "$(dirname "$0")/../e2e/cluster/run.sh" static_content.py
