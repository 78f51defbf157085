#!/bin/sh
# s3_roles.test.sh: without keys for S3, vecextd fetches and renews those of a role. Mocks stand in for Amazon.
no_proxy=127.0.0.1 exec "$(dirname "$0")/../e2e/cluster/run.sh" ../snapshots/s3_roles.py
