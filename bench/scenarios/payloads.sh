# shellcheck shell=bash
# payloads.sh: indexes of payload fields, measured by the scripts bench/payload_*.sql.

## payloads          payload indexes beside indexes of plain columns, and nested conditions; elapsed times
scenario_payloads() {
	local objects
	start_server
	psql -qXc "CREATE EXTENSION IF NOT EXISTS vecext" bench_vecext
	payload_script index -v rows="${N:-200000}"
	for objects in 8 24; do
		payload_script nested -v rows="${N:-100000}" -v objects="$objects"
	done
}

payload_script() { psql -qXAt -F $'\t' -v ON_ERROR_STOP=1 "${@:2}" -f "bench/payload_$1.sql" bench_vecext; } # NAME OPTION...
