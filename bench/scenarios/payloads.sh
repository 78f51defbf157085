# shellcheck shell=bash
# payloads.sh: indexes of payload fields, measured by the scripts bench/payload_*.sql.

## payloads          payload indexes beside indexes of plain columns, and nested conditions; elapsed times
scenario_payloads() {
	local objects
	start_server
	psql -qXc "CREATE EXTENSION IF NOT EXISTS vecext" bench_vecext
	# Rows for plain columns follow the payload field that they are compared with.
	payload_script index -v rows="${N:-200000}" | awk -F'|' -v OFS='\t' '
		$1 !~ /column/ { side = "vecext"; field = $1 }
		$1 ~ /column/ { side = (side == "vecext" ? "column" : "array column") }
		{ print side, field ": lookup", $4, "us"; print side, field ": build", $2, "ms"; print side, field ": size", $3, "KiB" }'
	for objects in 8 24; do
		payload_script nested -v rows="${N:-100000}" -v objects="$objects" | awk -F'|' -v OFS='\t' -v objects="$objects" '
			{ name = "nested condition, " objects " objects a row, indexes: " $1 }
			{ print "vecext", name ": time", $3, "ms"; print "vecext", name ": size", $2, "KiB" }'
	done
}

payload_script() { psql -qXAt -v ON_ERROR_STOP=1 "${@:2}" -f "bench/payload_$1.sql" bench_vecext; } # NAME OPTION...
