#!/bin/sh
# resource_limits.test.sh: limits on size, rate and CPU count what they should, and usage is reported.
exec "$(dirname "$0")/../e2e/cluster/run.sh" resource_limits.py
