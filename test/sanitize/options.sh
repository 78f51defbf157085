# shellcheck shell=bash
# options.sh: the settings of instrumented programs. Any finding makes their exit status a failure.
export ASAN_OPTIONS=detect_leaks=1:abort_on_error=1 UBSAN_OPTIONS=print_stacktrace=1
suppressions=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
export LSAN_OPTIONS="print_suppressions=0:suppressions='$suppressions/leaks.supp'"
export TSAN_OPTIONS="second_deadlock_stack=1:suppressions='$suppressions/threads.supp'"
