#!/bin/sh
# cluster_views.test.sh: the SQL views of collections refuse writes and wrong answers, and keep their grants.
exec "$(dirname "$0")/../e2e/cluster/run.sh" views.py
