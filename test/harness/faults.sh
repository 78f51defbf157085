# shellcheck shell=bash
# faults.sh: failures that no case looks for, such as a crashed server. Each one fails the suite.

# Regular expressions for lines of logs, which peers.py reads too. They leave out SIGKILL, because tests send it.
crash_patterns=$(realpath "$(dirname "${BASH_SOURCE[0]}")/crash_patterns.txt")

# report_fault TEXT [DETAILS]: returns 1. Under tap.sh it writes to a file that the teardown prints,
# so that no subshell or redirection can hide it.
report_fault() {
	local report="Bail out! ${1//$'\n'/ }${2:+$'\n#   '${2//$'\n'/$'\n#   '}}"
	if [ -n "${TAP_FAULTS:-}" ]; then echo "$report" >>"$TAP_FAULTS"; else echo "$report" >&2; fi
	return 1
}

# check_log FILE: reports a crash or a sanitizer's finding in the log of a server.
check_log() {
	local found
	found=$(grep -asE -m 1 -A 40 -f "$crash_patterns" "$1") || return 0
	report_fault "$1 shows a crash" "$found"
}
