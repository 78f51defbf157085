# clients.sh: what the suites of client libraries share. Sourced after tap.sh by
# test/server/clients_LANGUAGE.test.sh.
#
# Such a suite installs the official client, unmodified, from its package registry
# with installers.sh (by a pinned version in test/e2e/LANGUAGE), starts a
# sidecar, and runs the programs of test/e2e/LANGUAGE, which print TAP. REST clients
# reach the sidecar through a proxy that checks every response against the schemas
# (test/e2e/schema). Without the language's tools or its registry the suite is
# skipped and says so. For a further language, a function beside go_client, and:
#
#     ruby_client ruby || skip_all "qdrant-ruby: $missing"
#     client_sidecar QDRANT__SERVICE__API_KEY=k
#     adopt scenario ruby "$repo/test/e2e/ruby/scenario.rb" "$url"
#     check_responses 20
#     done_testing

. "$harness/installers.sh"

# ---- the sidecar ----

# client_sidecar [VARIABLE=VALUE ...]: starts a sidecar and the proxy before it. Sets url,
# which leads through the proxy, and grpc_port, which does not.
client_sidecar() {
	build_sidecar
	local port
	port=$(free_port)
	trap end_clients EXIT
	"$harness/sidecar.sh" start "$tap_work/node" "$port" VECEXT__POSTGRES__SETTINGS__FSYNC=off \
		VECEXT__POSTGRES__SHARED_BUFFERS_MB=64 "$@" || bail_out "vecextd does not start"
	rm -f "$tap_work/responses" "$tap_work/recorder.log"
	PYTHONDONTWRITEBYTECODE=1 python3 "$repo/test/e2e/schema/recorder.py" $((port + 1)) "$port" "$tap_work/responses" >"$tap_work/recorder.log" 2>&1 &
	recorder=$!
	wait_until 60 grep -qs ready "$tap_work/recorder.log" || bail_out "the proxy does not start"
	export NO_PROXY=127.0.0.1
	grpc_port=$((port + 10000))
	url=http://127.0.0.1:$((port + 1))
}

# sidecar_with_keys: one that knows the keys manager and reader.
sidecar_with_keys() { client_sidecar QDRANT__SERVICE__API_KEY=manager QDRANT__SERVICE__READ_ONLY_API_KEY=reader; }

# client_cases NAME FILE [GRPC_PORT]: adopts the cases of a file of test/e2e, which $python runs against the sidecar.
client_cases() { adopt "$1" env PEERS_PYTHON="$python" SIDECAR_URL="$url" ${3:+SIDECAR_GRPC_PORT="$3"} "$e2e/run.sh" "$2"; }

end_clients() {
	[ -z "${recorder-}" ] || kill "$recorder" 2>/dev/null
	"$harness/sidecar.sh" stop "$tap_work/node"
	tap_cleanup
}

# check_responses LEAST: nothing was wrong with any response of at least so many routes.
check_responses() {
	kill -TERM "$recorder"
	wait "$recorder" 2>/dev/null
	at_least "$(grep -c '^checked' "$tap_work/responses")" "$1" "responses of many routes were checked"
	is "$(grep '^wrong' "$tap_work/responses" | head -n 20)" "" "and all are as the schemas say"
}

# ---- documents ----

# documented INFO [DOCUMENT]: the code in fences of that language and kind (of
# docs/server/clients.md), with the addresses of the sidecar, if there is one.
documented() {
	local rest=${url-} grpc=${grpc_port-}
	awk -v fence="\`\`\`$1" '$0 == fence { shown = 1; next } /^```$/ { shown = 0 } shown' "$repo/${2:-docs/server/clients.md}" |
		sed "s|http://localhost:6333|$rest|; s|http://localhost:6334|http://127.0.0.1:$grpc|
			s|(\"localhost\", 6334|(\"localhost\", $grpc|; s|Port: 6334|Port: $grpc|"
}
