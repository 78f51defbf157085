#!/bin/sh
# cluster_texts.test.sh: replicas with different histories rank texts alike, and a text index can choose its tokens.
exec "$(dirname "$0")/../e2e/cluster/run.sh" texts.py
