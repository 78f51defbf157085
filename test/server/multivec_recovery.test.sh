#!/usr/bin/env bash
# multivec_recovery.test.sh: the writers, standbys and crashes of inverted_recovery.test.sh, with multivectors.
value_type=multivec
. "$(dirname "$0")/inverted_recovery.test.sh"
