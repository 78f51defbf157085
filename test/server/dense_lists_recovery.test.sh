#!/usr/bin/env bash
# dense_lists_recovery.test.sh: the writers, standbys and crashes of inverted_recovery.test.sh, with dense vectors.
export value_type=vector
# shellcheck source=test/server/inverted_recovery.test.sh
. "$(dirname "$0")/inverted_recovery.test.sh"
