#!/usr/bin/env bash
# newcomer_13.test.sh: the suite newcomer on Debian 13, which has PostgreSQL 17 and GCC 14.
export DEBIAN=trixie
. "$(dirname "$0")/newcomer.test.sh"
