#!/bin/sh
# overload.test.sh: large requests fit into a small node, and a locked table delays only its own requests.
exec "$(dirname "$0")/../e2e/cluster/run.sh" overload.py
