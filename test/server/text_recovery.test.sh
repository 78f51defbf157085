#!/usr/bin/env bash
# text_recovery.test.sh: the writers, standbys and crashes of inverted_recovery.test.sh, with arrays of texts.
value_type=texts
entries_of_610_rows=1028 # one for each element with a word, and at least one for each row
. "$(dirname "$0")/inverted_recovery.test.sh"
