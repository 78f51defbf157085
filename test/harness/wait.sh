# shellcheck shell=bash
# wait.sh: the polling loop of the shell tests.

# wait_until SECONDS COMMAND...: repeats the command in this shell until it succeeds. Returns 1 if it
# has not succeeded after that time.
wait_until() {
	local wait_end=$((SECONDS + $1)) wait_pause=1
	until "${@:2}"; do
		((SECONDS <= wait_end)) || return 1
		sleep "0.0$wait_pause"
		((wait_pause == 9)) || wait_pause=$((wait_pause + 2))
	done
}

# Conditions for it.
prints() { [ "$("${@:2}")" = "$1" ]; } # TEXT COMMAND...
differs_from() { ! prints "$@"; } # TEXT COMMAND...
quietly() { "$@" >/dev/null 2>&1; } # COMMAND...
has_ended() { ! ps -o stat= -p "$1" | grep -qv Z; } # PID[,PID...]
ended_or() { has_ended "$1" || "${@:2}"; } # PID COMMAND...
