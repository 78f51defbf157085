#!/usr/bin/env bash
# cluster_founding: a first peer that has lost its storage serves no second cluster.
exec "$(dirname "$0")/../e2e/cluster/run.sh" founding.py
