#!/usr/bin/env bash
# cluster_demo.test.sh: `make cluster-demo` shows what it promises, twice in a row. The
# commands that it prints work, a reader's data stays, and `make stop` ends the peers.
. "$(dirname "$0")/../harness/tap.sh"

demo=$repo/docs/cluster-demo/run.sh
VECEXT_STORAGE=$(mktemp -d /var/tmp/vecext-demo-XXXXXX)
chmod 755 "$VECEXT_STORAGE"
VECEXT_CLUSTER_PORTS="$(free_port) $(free_port) $(free_port)"
export VECEXT_STORAGE VECEXT_CLUSTER_PORTS VECEXT__POSTGRES__SETTINGS__FSYNC=off
end_demo() {
	local log
	"$demo" stop
	while read -r log; do check_log "$log"; done < <(find "$VECEXT_STORAGE" -name vecextd.log)
	rm -rf "$VECEXT_STORAGE"
	tap_cleanup
}
trap end_demo EXIT
url=http://127.0.0.1:${VECEXT_CLUSTER_PORTS%% *}

# The first row of each table whose heading matches.
first_rows() { awk -v heading="$1" '$0 ~ heading { row = NR + 3 } NR == row { print $1 }' <<<"$output"; }
processes() { find /proc/[0-9]*/cwd -maxdepth 0 -lname "$VECEXT_STORAGE/*" 2>/dev/null | wc -l; }

output=$("$demo" 2>&1) || { diag "$output"; bail_out "the demo fails"; }
is "$(first_rows '^POST.*both ends' | xargs)" "btrim btrim btrim btrim" \
	"each peer finds the function that trims both ends, and so does one after the kill"
like "$(sed -n '/kill -9/,/^peer 3: vecextd/p' <<<"$output")" '"status":"completed"' "a write succeeds while a peer is dead"
is "$(first_rows '^POST.*was down' | xargs)" "note note" "a survivor finds it, and later the peer that was killed"
points=$(sed -n 's/^Peer 3 counts \([0-9]*\) points.$/\1/p' <<<"$output")
at_least "$points" 1500 "the functions are loaded"
is "$(first_rows 'AS local_points' | awk '$1 > 0 { peers++; sum += $1 } END { print peers, sum }')" "3 $((2 * (points + 20)))" \
	"psql shows a part on each peer, and every point twice"
is "$(first_rows 'ORDER BY d.vector')" btrim "psql joins all shards with a table"
is "$(grep -cw Active <<<"$output")" 6 "psql shows six active replicas"
is "$(grep '^    curl' <<<"$output" | bash 2>/dev/null | grep -o '"status":"ok"' | wc -l)" 3 "the printed curl lines work"
like "$(grep '^    psql' <<<"$output" | bash 2>&1)" '\(3 rows\)' "the printed psql line works"
like "$(curl -sL "$(sed -n 's/^Open the dashboard: //p' <<<"$output")")" 'dashboard[.]js' "the printed address has the dashboard"

like "$(VECEXT_STORAGE=$VECEXT_STORAGE/other "$demo" 2>&1)" "Port ${url##*:} is in use" "a port in use is named"
like "$(VECEXT_CLUSTER_PORTS=1,2,3 "$demo" 2>&1)" 'must be three ports' "a wrong list of ports is refused"

ok "a reader adds a point" curl -sf -X PUT "$url/collections/catalog/points?wait=true" -d '{"points": [{"id": 0, "vector": {}}]}'
replica=$(curl -s "$url/collections/catalog/cluster" | grep -o '"shard_id":[0-9]*,"peer_id":[0-9]*' | head -n 1)
ok "and drops a replica" curl -sf "$url/collections/catalog/cluster?timeout=60" -d "{\"drop_replica\": {$replica}}"
output=$("$demo" 2>&1)
like "$? $output" "^0 .*counts $((points + 21)) points" "a second run succeeds and keeps the point"
is "$(grep -cw Active <<<"$output")" 6 "it ends with six active replicas again"

at_least "$(processes)" 9 "the peers keep running"
ok "make stop succeeds" make -s -C "$repo" stop
is "$(processes)" 0 "no process is left"
done_testing
