#!/usr/bin/env bash
# vecextd.test.sh: the sidecar as a process: start, ports, configuration, one
# process for each storage, crashes of either half, orderly end, TLS, bad clients.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/place.sh"

build_sidecar
own_stage # with the real initdb
program=${VECEXTD:-$repo/build/cluster/vecextd}
work=$(place "$tap_work")/run
rm -rf "$work"
mkdir -p "$work"
chmod 755 "$work"
cd "$work" || bail_out "no directory $work"
port=$(free_port)
metrics_port=$((port + 1))
url=http://127.0.0.1:$port
export VECEXT__POSTGRES__BIN_DIR=$STAGE_BIN VECEXT__POSTGRES__SHARED_BUFFERS_MB=32
export QDRANT__SERVICE__HTTP_PORT=$port QDRANT__SERVICE__GRPC_PORT=$((port + 10000)) QDRANT__SERVICE__HOST=127.0.0.1 VECEXT__POSTGRES__SETTINGS__FSYNC=off
export NO_PROXY=127.0.0.1
pids=()

end_all() {
	local pid log
	for log in "$work"/*.log; do check_log "$log"; done
	for pid in ${pids[@]+"${pids[@]}"}; do kill -9 "$pid" 2>/dev/null; done
	[ "$tap_failures" = 0 ] || tail -n 40 "$work"/*.log | sed 's/^/# /'
	tap_cleanup
}
trap end_all EXIT

# launch LOG [flag ...]: in the background; sets pid.
launch() {
	"$program" "${@:2}" >"$1.log" 2>&1 &
	pid=$!
	pids+=("$pid")
}

get() { curl -s -m 20 "$@"; }
status() { curl -s -m 20 -o /dev/null -w '%{http_code}' "$@"; }
ready() { [ "$(status "$url/readyz")" = 200 ]; }
postgres_pid() { head -1 "$work/storage/postgres/data/postmaster.pid" 2>/dev/null; }
# Processes of PostgreSQL that work in our storage.
postgres_count() { find /proc/[0-9]*/cwd -maxdepth 0 -lname "$work/storage/postgres/data" 2>/dev/null | wc -l; }
has_postgres() { [ "$(postgres_count)" -gt 1 ]; }
no_postgres() { [ "$(postgres_count)" = 0 ]; }
gone() { ! kill -0 "$1" 2>/dev/null; }
# Those of them that keep to one core.
on_one_core() {
	local cwd
	for cwd in $(find /proc/[0-9]*/cwd -maxdepth 0 -lname "$work/storage/postgres/data" 2>/dev/null); do
		grep -E '^Cpus_allowed_list:\s*[0-9]+$' "${cwd%cwd}status" 2>/dev/null
	done | wc -l
}
# raw TEXT: sends bytes, prints what comes back until the end; false if there is none.
raw() {
	local status
	exec 8<>"/dev/tcp/127.0.0.1/$port" || return 1
	printf '%b' "$1" >&8
	timeout 60 cat <&8
	status=$?
	exec 8>&-
	return $status
}

# ---- start and routes ----

# Patient, since a request is to wait until PostgreSQL has recovered from a crash.
VECEXT__POSTGRES__WAIT_FOR_SERVER_MS=60000 launch first
wait_until 300 quietly ready || { cat first.log; bail_out "vecextd does not start"; }
like "$(get "$url/")" '^\{"title":"qdrant - vector search engine","version":"1.20.0"(,"commit":"[0-9a-f]{40}")?\}$' "the root tells title and version"
is "$(get "$url/healthz")" "healthz check passed" "it is healthy"
is "$(get "$url/readyz")" "all shards are ready" "it is ready"
ok "start-up is marked by a file" wait_until 300 quietly test -e .qdrant-initialized
like "$(get "$url/cluster")" '"result":\{"status":"disabled"\},"status":"ok"' "there is no cluster"
is "$(status "$url/nowhere")" 404 "an unknown route is 404"
is "$(get "$url/nowhere")" "" "with an empty body"
is "$(status -X POST "$url/cluster/recover")" 405 "cluster calls are 405"
like "$(get "$url/debugger")" 'not supported' "a missing feature is refused"
like "$(get "$url/telemetry?details_level=3")" '"recovery_mode":false' "telemetry has features"
like "$(get "$url/metrics")" 'app_info\{name="qdrant",version="1.20.0"\} 1' "metrics have the version"
like "$(get "$url/metrics")" 'process_open_fds [0-9]+' "and figures of the process"
is "$(get "$url/metrics" | grep -c '^# TYPE ')" "$(get "$url/metrics" | grep '^# TYPE ' | sort -u | wc -l)" "no family comes twice"
is "$(get -X POST "$url/logger" -d '{"log_level":"WARN"}' | grep -o '"result":true')" '"result":true' "the log level can be changed"
like "$(get "$url/logger")" '"log_level":"WARN"' "and asked for"
is "$(status -X POST "$url/logger" -d '{"log_level":')" 400 "a broken body is 400"

# ---- queries: what is refused, and with which words ----

get -X PUT "$url/collections/q" -d '{"vectors":{"a":{"size":2,"distance":"Cosine"},"b":{"size":3,"distance":"Dot"}}}' >/dev/null
get -X PUT "$url/collections/q/points?wait=true" -d '{"points":[{"id":1,"vector":{"a":[1,0],"b":[1,2,3]}},{"id":2,"vector":{"a":[0,1]}},{"id":3,"vector":{"a":[1,1]}}]}' >/dev/null
# refused STATUS TEXT BODY [PATH]: the error of a query, whole.
refused() {
	is "$(get -w ' %{http_code}' -X POST "$url/collections/q/points/${4:-query}" -d "$3" | sed -E 's/^\{"status":\{"error":"(.*)"\},"time":[^}]*\}/\1/')" "$2 $1" "${4:-query} $3 is refused"
}
wrong='Wrong input:' bad='Bad request:'
refused 400 "$bad A query is needed to merge the prefetches. Can't have prefetches without defining a query." '{"prefetch":{"query":1,"using":"a"}}'
refused 400 "$bad A query is needed to merge the prefetches. Can't have prefetches without defining a query." '{"prefetch":{"prefetch":{}},"query":{"fusion":"rrf"}}'
refused 400 "$bad A query is needed to use the score_threshold. Can't have score_threshold without defining a query." '{"score_threshold":1}'
refused 400 "$bad Can't use score_threshold with an order_by query." '{"query":{"order_by":"n"},"score_threshold":1}'
refused 400 "$bad Fusion queries cannot be combined with the 'using' field." '{"prefetch":{},"query":{"fusion":"rrf"},"using":"a"}'
refused 400 "$wrong Validation failed: cannot apply Fusion without prefetches" '{"query":{"fusion":"dbsf"}}'
refused 400 "$wrong Validation failed: cannot apply Fusion without prefetches" '{"query":{"rrf":{"k":5}}}'
refused 400 "$wrong Validation failed: Number of weights in RRF should match number of pre-fetches: got 3, expected 2" '{"prefetch":[{},{}],"query":{"rrf":{"weights":[1,2,3]}}}'
refused 400 "$wrong Not existing vector name error: c" '{"query":[1,2],"using":"c"}'
refused 400 "$wrong Not existing vector name error: " '{"query":[1,2]}'
refused 400 "$wrong Vector dimension error: expected dim: 2, got 3" '{"query":[1,2,3],"using":"a"}'
refused 400 "$wrong Vector dimension error: expected dim: 2, got 0" '{"query":[],"using":"a"}'
refused 400 "$wrong Vector dimension error: expected dim: 2, got 1" '{"query":{"recommend":{"positive":[1],"negative":[[1]]}},"using":"a"}'
refused 400 "$wrong Vector dimension error: expected dim: 2, got 3" '{"query":{"discover":{"target":[1,2],"context":[{"positive":1,"negative":[1,2,3]}]}},"using":"a"}'
refused 404 'Not found: No point with id 9 found' '{"query":9,"using":"a"}'
refused 404 'Not found: No point with id 9 found' '{"prefetch":{"query":{"context":{"positive":1,"negative":9}},"using":"a"},"query":1,"using":"a"}'
refused 404 'Not found: No point with id 9 found' '{"prefetch":{"query":9,"using":"a"},"query":{"fusion":"rrf"},"using":"a"}'
refused 404 'Not found: Vector with name \"b\" for point not found' '{"query":2,"using":"b"}'
refused 404 'Not found: Vector with name \"b\" for point not found' '{"query":{"discover":{"target":2,"context":null}},"using":"b"}'
refused 404 'Not found: Vector with name \"b\" for point not found' '{"query":{"recommend":{"positive":[2]}},"using":"b"}'
refused 400 "$wrong Positive vectors should not be empty with \`average\` strategy" '{"query":{"recommend":{"negative":[1]}},"using":"a"}'
refused 404 'Not found: Collection nowhere not found' '{"query":1,"using":"a","lookup_from":{"collection":"nowhere"}}'
refused 400 "$wrong Not existing vector name error: z" '{"query":1,"using":"a","lookup_from":{"collection":"q","vector":"z"}}'
refused 400 "$wrong Conversion between sparse and regular vectors failed: vector \`a\` is dense" '{"query":{"indices":[1],"values":[1]},"using":"a"}'
refused 400 "$wrong Conversion between multi and regular vectors failed: vector \`a\` is not a multivector" '{"query":[[1,2]],"using":"a"}'
refused 400 "$wrong Inference with model \`m\` is not configured. This server has Qdrant/bm25. The settings inference.models and inference.address add more" '{"query":{"text":"x","model":"m"},"using":"a"}'
refused 422 'Validation error in JSON body: [internal.limit: value 0 invalid, must be 1 or larger]' '{"query":1,"limit":0}'
refused 422 'Validation error in JSON body: [internal.query.mmr.candidates_limit: value 16385 invalid, must be 16384 or smaller]' '{"query":{"nearest":1,"mmr":{"candidates_limit":16385}}}'
refused 422 'Validation error in JSON body: [search_request.limit: value 0 invalid, must be 1 or larger]' '{"vector":[1,2],"limit":0}' search
refused 400 "$bad At least one positive vector ID required with this strategy" '{"negative":[1],"limit":1}' recommend
refused 400 "$bad At least one positive or negative vector ID required with this strategy" '{"strategy":"best_score","limit":1}' recommend
refused 400 "$bad target and/or context_pairs must be specified" '{"limit":1}' discover
refused 400 "$bad Shard key \\\"k\\\" not found" '{"query":1,"using":"a","shard_key":"k"}'
refused 400 "$bad Shard key \\\"k\\\" not found" '{"shard_key":["k","l"]}' scroll
refused 400 "$bad Shard key 5 not found" '{"shard_key":5}' count
refused 400 "$bad Shard key \\\"k\\\" not found" '{"key":"a","shard_key":{"target":"k","fallback":"l"}}' ../facet
refused 400 "$bad Shard key \\\"k\\\" not found" '{"using":"a","shard_key":"k"}' search/matrix/pairs
refused 400 "$bad Shard key \\\"k\\\" not found" '{"query":[1,2],"using":"a","group_by":"g","shard_key":"k"}' query/groups
refused 400 "$bad Shard key \\\"k\\\" not found" '{"ids":[1],"shard_key":"k"}' '?'
refused 400 "$wrong Shard key \\\"k\\\" not found" '{"points":[1],"shard_key":"k"}' delete
like "$(get -w '%{http_code}' -X PUT "$url/collections/many" -d '{"shard_number":2001}')" 'shard_number 2001 is larger than 2000, the most shards.*400$' "a collection of too many shards is refused"
is "$(status -m 120 -X PUT "$url/collections/many" -d '{"vectors":{"size":2,"distance":"Dot"},"shard_number":256}')" 200 "one of many shards is made"
is "$(status -m 120 -X DELETE "$url/collections/many")" 200 "and dropped"
refused 400 "Deserialize error in query parameters: invalid value: integer \`0\`, expected a nonzero u64" '{}' 'scroll?timeout=0'
refused 400 "$bad Empty update request" '{"points":[]}' delete
refused 404 "Not found: Collection \`nowhere\` doesn't exist!" '{"points":[]}' ../../nowhere/points/delete
refused 400 "$bad No filter or points provided" '{"vector":["a"]}' vectors/delete
is "$(get -w '%{http_code}' -X PATCH "$url/collections/q/points")" 404 "a method that a route does not have is 404, with an empty body"
is "$(status -X PUT "$url/collections/$(printf 'n%.0s' $(seq 256))" -d '{}')" 422 "a name of more than 255 characters is 422"
deep='{"query":1,"using":"a"}'
for _ in $(seq 64); do deep='{"query":1,"using":"a","prefetch":'$deep'}'; done
is "$(status -X POST "$url/collections/q/points/query" -d "$deep")" 200 "64 prefetches within each other are carried out"
refused 400 "$wrong Validation failed: prefetches depth 65 exceeds max depth 64" '{"query":1,"using":"a","prefetch":'"$deep"'}'
# older CALL BODY UNIVERSAL: an older endpoint answers what the universal query does.
ids() { grep -o '"id":[0-9]*,"version":[0-9]*,"score":[-0-9.e]*' | tr '\n' ' '; }
older() {
	local wanted
	wanted=$(get -X POST "$url/collections/q/points/query" -d "$3" | ids)
	like "$wanted" '^"id":' "$1: there is an answer"
	is "$(get -X POST "$url/collections/q/points/$1" -d "$2" | ids)" "$wanted" "$1 answers like query"
	is "$(get -X POST "$url/collections/q/points/$1/batch" -d "{\"searches\":[$2,$2]}" | ids)" "$wanted$wanted" "so does its batch"
}
older search '{"vector":{"name":"a","vector":[1,2]},"limit":2,"offset":1}' '{"query":[1,2],"using":"a","limit":2,"offset":1}'
older recommend '{"positive":[1],"negative":[2],"using":"a","limit":5}' '{"query":{"recommend":{"positive":[1],"negative":[2]}},"using":"a"}'
older recommend '{"positive":[1],"strategy":"sum_scores","using":"a","limit":5}' '{"query":{"recommend":{"positive":[1],"strategy":"sum_scores"}},"using":"a"}'
older discover '{"target":[1,0.5],"context":[{"positive":1,"negative":2}],"using":"a","limit":5}' '{"query":{"discover":{"target":[1,0.5],"context":[{"positive":1,"negative":2}]}},"using":"a"}'
older discover '{"context":[{"positive":1,"negative":2}],"using":"a","limit":5}' '{"query":{"context":[{"positive":1,"negative":2}]},"using":"a"}'

# ---- HTTP ----

like "$(curl -s -m 20 -i -X OPTIONS -H 'Origin: http://a' -H 'Access-Control-Request-Method: PUT' "$url/collections")" 'access-control-allow-methods' "a preflight request is answered"
is "$(curl -s -m 20 -I "$url/" | tr -d '\r' | grep -ci '^content-length: [1-9]')" 1 "HEAD has the length and no body"
like "$(raw 'GARBAGE\r\n\r\n')" '^HTTP/1.1 400' "garbage is 400"
is "$(raw 'GET /healthz HTTP/1.1\r\nHost: a\r\n\r\nGET /livez HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n' | grep -c 'healthz check passed')" 2 "pipelined requests are answered in order"
like "$(raw 'GET / HTTP/1.1\r\nHost: a\r\nContent-Length: 99999999999\r\n\r\n')" 'JSON payload \(99999999999 bytes\) is larger than allowed \(limit: 33554432 bytes\)' "a huge body is refused by its announced size"
like "$(head -c 34000000 /dev/zero | curl -s -m 20 -w '%{http_code}' -X POST -H 'Transfer-Encoding: chunked' --data-binary @- "$url/logger")" 'JSON payload has exceeded limit \(33554432 bytes\)\..*400$' "so is one that turns out to be"
is "$(echo '{"log_level":"INFO"}' | gzip | curl -s -m 20 -X POST -H 'Content-Encoding: gzip' --data-binary @- "$url/logger" | grep -o '"result":true')" '"result":true' "a request may come in gzip"
is "$(curl -s -m 20 -o /dev/null -w '%{http_code}' -X POST -H 'Content-Encoding: gzip' --data 'no gzip' "$url/logger")" 400 "what is not gzip is 400"
is "$(raw 'GET / HTTP/1.1\r\nHost: a\r\nX-' || echo "no end")" "" "who never ends a header is dropped"

# ---- one process for each storage ----

QDRANT__SERVICE__HTTP_PORT=$((port + 5)) "$program" >second.log 2>&1
is $? 1 "a second process on the storage ends with status 1"
like "$(cat second.log)" "storage: is in use by process $pid" "and names the first"
VECEXT__POSTGRES__URL=host=/nowhere QDRANT__STORAGE__STORAGE_PATH=./other timeout 300 "$program" >nowhere.log 2>&1
is $? 1 "so does one without its PostgreSQL"
VECEXT__POSTGRES__SETTINGS__MAX_CONNECTIONS=20 VECEXT__POSTGRES__POOL_SIZE=8 QDRANT__STORAGE__STORAGE_PATH=./few \
	QDRANT__SERVICE__HTTP_PORT=$((port + 5)) timeout 300 "$program" >few.log 2>&1
is $? 1 "and one whose PostgreSQL would have too few connections"
like "$(cat few.log)" 'max_connections is 20, but postgres.pool_size 8 needs 26' "which it says"

# ---- configuration ----

is "$("$program" --version | grep -c '^vecextd ')" 1 "it tells its version"
"$program" --no-such-flag >flag.log 2>&1
is $? 2 "an unknown flag is status 2"
like "$("$program" --stacktrace 2>&1)" '.*--stacktrace is not supported' "--stacktrace is refused"
like "$("$program" --reinit 2>&1)" '.*--reinit is for a peer of a cluster' "--reinit is refused on a single node"
is "$(QDRANT__SERVICE__HTTP_PORT=none "$program" 2>&1)" 'vecextd: QDRANT__SERVICE__HTTP_PORT: service.http_port: "none" is not an integer from 0 to 65535' "a wrong value is named with its source"

# ---- PostgreSQL dies: it comes back and requests wait for it ----

count() { get -X POST "$@" "$url/collections/c/points/count" -d '{}' | grep -o '"count":[0-9]*'; }
is "$(status -X PUT "$url/collections/c" -d '{"vectors":{"size":2,"distance":"Dot"}}')" 200 "a collection is created"
is "$(status -X PUT "$url/collections/c/points?wait=true" -d '{"points":[{"id":1,"vector":[1,2]}]}')" 200 "and gets a point"
like "$(get "$url/metrics?per_collection=true")" 'rest_responses_total\{method="PUT",endpoint="/collections/\{collection_name\}/points",status="200",collection="c"\} 1' "metrics can tell collections apart"
like "$(get "$url/metrics")" 'rest_responses_total\{method="PUT",endpoint="/collections/\{collection_name\}/points",status="200"\} [0-9]+' "and do not unless they are asked to"
former=$(postgres_pid)
kill -9 "$former"
is "$(count -m 90)" '"count":1' "a request waits for PostgreSQL to come back"
restarted() { [ -n "$(postgres_pid)" ] && [ "$(postgres_pid)" != "$former" ] && [ -n "$(count)" ]; }
ok "PostgreSQL is another process" wait_until 300 quietly restarted
ok "the sidecar lives" kill -0 "$pid"

# ---- formulas, groups, matrices ----

is "$(status -X PUT "$url/collections/f" -d '{"vectors":{"size":2,"distance":"Dot"}}')" 200 "a collection for formulas"
is "$(status -X PUT "$url/collections/f/points?wait=true" -d '{"points":[
	{"id":1,"vector":[1,0],"payload":{"n":1,"g":"a","t":"x"}}, {"id":2,"vector":[2,0],"payload":{"n":0,"g":["a",7],"m":[1,2]}},
	{"id":3,"vector":[3,0],"payload":{"n":4,"g":7}}, {"id":4,"vector":[4,0]}]}')" 200 "and its points"
# post PATH BODY: the answer from its result on, without the time, and the status
post() { get -w ' %{http_code}' -X POST "$url/collections/f/points/$1" -d "$2" | sed 's/,"time":[0-9.e-]*//; s/"time":[0-9.e-]*,//'; }
# formula EXPRESSION [MORE]: on the three points with payload, by n
formula() { post query '{"prefetch":{"query":[1,0],"limit":10,"filter":{"must":{"has_id":[1,2,3]}}},"query":{"formula":'"$1"'}'"${2:-}"'}'; }
scores() { formula "$@" | grep -oE '"(id|score)":[-0-9.]*' | sed 's/.*://' | paste -sd ' '; }
refused() { formula "$@" | sed -E 's/.*"error":"(.*)"\}.* ([0-9]+)$/\2 \1/'; }
is "$(scores '{"sum":["$score",{"mult":[10,"n"]}]}')" "3 43.0 1 11.0 2 2.0" "a formula scores what the prefetch found"
is "$(scores '{"neg":"$score"}' ',"limit":1,"offset":1')" "2 -2.0" "its results have pages"
is "$(scores '{"sum":["$score",{"key":"g","match":{"value":"a"}},{"has_id":[3]}]}')" "3 4.0 2 3.0 1 2.0" "conditions count 1"
is "$(refused '"m"')" '400 Wrong input: Expected number value for m in the payload and/or in the formula defaults. Error: No value found in a payload nor defaults' "a missing field is 400"
is "$(refused '{"mult":[{"has_id":[2]},"m"]}')" '400 Wrong input: Expected number value for m in the payload and/or in the formula defaults. Error: Value is not a number' "so is one with several values"
is "$(refused '{"div":{"left":1,"right":"n"}}')" '400 Wrong input: The expression 1/0 = inf produced a non-finite number' "and a division by zero"
is "$(refused '{"lin_decay":{"x":1,"midpoint":2}}')" '400 Wrong input: Validation failed: Linear decay midpoint should be in the range [0.0, 1.0], got 2.' "and a wrong midpoint"
is "$(refused '"$rank"')" '400 Wrong input: Validation failed: failed to parse variable ID $rank: Invalid reserved word: $rank' "and a reserved word"
like "$(refused '{"frobnicate":1}')" '^400 Format error in JSON body: .*data did not match any variant of untagged enum Expression$' "and what is no expression"
like "$(post query '{"query":{"formula":1}}')" 'cannot apply Formula without prefetches".* 400$' "a formula needs a prefetch"
is "$(post query/groups '{"query":[1,0],"group_by":"g","group_size":1,"with_payload":["n"]}')" \
	'{"result":{"groups":[{"hits":[{"id":3,"version":1,"score":3.0,"payload":{"n": 4}}],"id":7},{"hits":[{"id":2,"version":1,"score":2.0,"payload":{"n": 0}}],"id":"a"}]},"status":"ok"} 200' "groups by text and number"
like "$(post search/groups '{"vector":[1,0],"group_by":"g","limit":1,"group_size":2,"with_lookup":"c"}')" '"id":7\}\]' "a group without a point of its id has no lookup"
like "$(post search/groups '{"vector":[1,0],"group_by":"n","limit":9,"group_size":1,"with_lookup":{"collection":"c","with_vectors":true}}')" '"id":1,"lookup":\{"id":1,.*"vector":\[1.0,2.0\]' "one with it has"
like "$(post query/groups '{"query":[1,0],"group_by":"g","with_lookup":"nowhere"}')" 'Not found: Collection nowhere not found".* 404$' "a lookup in no collection is 404"
like "$(post query/groups '{"query":[1,0],"group_by":"g","group_size":0}')" 'group_size: value 0 invalid, must be 1 or larger.* 422$' "a group of no points is 422"
is "$(post search/matrix/pairs '{"sample":10,"limit":1,"filter":{"must":{"has_id":[1,3,4]}}}')" \
	'{"result":{"pairs":[{"a":1,"b":4,"score":4.0},{"a":3,"b":4,"score":12.0},{"a":4,"b":3,"score":12.0}]},"status":"ok"} 200' "a matrix as pairs"
is "$(post search/matrix/offsets '{"sample":10,"limit":1,"filter":{"must":{"has_id":[1,3,4]}}}')" \
	'{"result":{"offsets_row":[0,1,2],"offsets_col":[2,2,1],"scores":[4.0,12.0,12.0],"ids":[1,3,4]},"status":"ok"} 200' "and as offsets"
is "$(post search/matrix/pairs '{"filter":{"must":{"has_id":[1]}}}')" '{"result":{"pairs":[]},"status":"ok"} 200' "of one point it is empty"
is "$(status -X PATCH "$url/collections/f" -d '{"strict_mode_config":{"enabled":true,"unindexed_filtering_retrieve":false,"max_query_limit":20}}')" 200 "strict mode"
is "$(refused '{"sum":["$score","n"]}')" '400 Bad request: Index required but not found for \"n\" of one of the following types: [float, integer]. Help: Create an index for this key or use a different formula expression.' "wants indexes for formulas"
like "$(post query/groups '{"query":[1,0],"group_by":"g"}')" 'Limit exceeded 30 > 20 for \\"limit\\".* 400$' "counts groups times their size"
like "$(post query/groups '{"query":[1,0],"group_by":"g","limit":2}')" 'Index required but not found for \\"g\\"\. Help: Create an index supporting `match` for this key\..* 400$' "and wants an index for groups"
is "$(status -X DELETE "$url/collections/f")" 200 "it goes again"

at_least "$(on_one_core)" 1 "searches and their backends share cores"

# ---- the sidecar dies: PostgreSQL goes with it ----

ok "PostgreSQL runs" wait_until 300 quietly has_postgres
kill -9 "$pid"
wait "$pid" 2>/dev/null
ok "no PostgreSQL outlives the sidecar" wait_until 300 quietly no_postgres
launch restart --config-path settings.yaml
wait "$pid"
is $? 1 "a configuration file that is named must exist"

# ---- a file, keys, another port for metrics; orderly end ----

cat >settings.yaml <<-END
	log_level: INFO,postgres=warn
	logger: {format: json}
	service:
	  api_key: secret
	  read_only_api_key: reader
	  metrics_port: $metrics_port
	  metrics_prefix: node_
	  unknown_key: 1
	postgres:
	  wait_for_server_ms: 300
	  keep_to_cores: false
END
launch restart --config-path settings.yaml
ok "it starts again after kill -9 of everything" wait_until 300 quietly ready
like "$(cat restart.log)" '"level":"WARN","fields":\{"message":"settings.yaml line 8: unknown setting service.unknown_key is ignored"\},"target":"vecextd"' "unknown settings are warned about, in JSON"
is "$(get "$url/collections")" "Must provide an API key or an Authorization bearer token" "no key, no entry"
is "$(status "$url/collections")" 401 "with 401"
is "$(status -H 'api-key: reader' "$url/collections")" 200 "a reader may list"
is "$(status -H 'Authorization: Bearer secret' "$url/collections")" 200 "a bearer may list"
is "$(count -H 'api-key: reader')" '"count":1' "and counts what was acknowledged"
[ "$(nproc)" = 1 ] || is "$(on_one_core)" 0 "no backend keeps to a core where that is turned off"
like "$(get -X PUT -H 'api-key: reader' "$url/collections/d" -d '{}')" '"error":"Forbidden: Global manage access is required"' "a reader may not create"
is "$(status -H 'api-key: reader' "http://127.0.0.1:$metrics_port/metrics")" 200 "metrics have a port of their own"
is "$(get -H 'api-key: reader' "http://127.0.0.1:$metrics_port/metrics" | grep -v '^#' | grep -cv '^node_')" 0 "and the prefix that is asked for"
is "$(status -H 'api-key: reader' "http://127.0.0.1:$metrics_port/collections")" 404 "with nothing else"
former=$(postgres_pid)
mv storage/postgres/data/global/pg_control away
kill -9 "$former"
scroll() { get -w ' %{http_code}' -X POST -H 'api-key: secret' "$url/collections/c/points/scroll" -d '{}'; }
is_unavailable() { [[ $(scroll) == *" 503" ]]; }
ok "without a PostgreSQL that can start requests get 503" wait_until 300 quietly is_unavailable
like "$(scroll)" '^\{"status":\{"error":"Shard temporarily unavailable: .* 503$' "and are told why"
is "$(status -X PUT -H 'api-key: secret' "$url/collections/c/points?wait=false" -d '{"points":[{"id":2,"vector":[1,2]}]}')" 503 "no update is acknowledged"
is "$(get "$url/healthz")" "healthz check passed" "the sidecar lives"
pauses() { sed -n 's/.*it is started again in \([0-9]*\) ms.*/\1/p' restart.log; }
ok "it is tried again and again" wait_until 300 quietly eval '[ "$(pauses | wc -l)" -ge 3 ]'
ok "each time later" sort -nuc <(pauses | head -n 3)
mv away storage/postgres/data/global/pg_control
ok "until it starts" wait_until 300 quietly eval '[ "$(count -H "api-key: secret")" = "\"count\":1" ] && [[ $(scroll) == *" 200" ]]'
# The server has read the header once it asks for the body, and has heard the signal once
# it takes no connection more.
exec 7<>"/dev/tcp/127.0.0.1/$port"
printf 'GET /telemetry HTTP/1.1\r\nHost: a\r\napi-key: secret\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n' >&7
read -r -t 60 continued <&7
read -r -t 60 _ <&7
like "$continued" ' 100 Continue' "a request has begun"
kill -TERM "$pid"
is_closed() { ! (exec 9<>"/dev/tcp/127.0.0.1/$port"); }
ok "after SIGTERM no other is taken" wait_until 300 quietly is_closed
printf '{}' >&7
like "$(timeout 60 cat <&7)" '^HTTP/1.1 200.*"status":"ok"' "SIGTERM lets a request end"
exec 7>&-
wait "$pid"
is $? 0 "and ends with status 0"
ok "PostgreSQL is shut down" no_postgres
is "$(grep -c 'did not end in time' restart.log)" 0 "in time"

# ---- too few locks, and connections ----

# As pg_upgrade leaves it: without the line that reads our settings.
sed -i '/^include_if_exists/d' storage/postgres/data/postgresql.conf
VECEXT__POSTGRES__SETTINGS__MAX_LOCKS_PER_TRANSACTION=10 VECEXT__POSTGRES__POOL_SIZE=1 launch locks
ok "it starts with the least number of locks" wait_until 300 quietly ready
is "$(psql -XAtqh "$work/storage/postgres/socket" -U postgres -c "SHOW max_locks_per_transaction" postgres)" 10 "its settings are read"
is "$(get -X PUT "$url/collections/few" -d '{"vectors":{"size":2,"distance":"Dot"}}' | grep -o '"status":"ok"')" '"status":"ok"' "a collection"
clients=()
for _ in 1 2 3 4 5 6; do
	for _ in 1 2 3 4 5; do status -X POST "$url/collections/few/points/query" -d '{"query":[1,2]}'; done >>few.answers &
	clients+=($!)
done
wait "${clients[@]}"
is "$(cat few.answers)" "$(printf 200%.0s {1..30})" "many clients are served over one connection"
is "$(psql -XAtqh "$work/storage/postgres/socket" -U postgres -c "SELECT count(*) <= 2 FROM pg_stat_activity WHERE application_name LIKE 'vecextd node%'" postgres)" t \
	"and one for updates"
is "$(status -X DELETE "$url/collections/few")" 200 "it goes again"
vectors=$(seq -s , 1 40 | sed 's/\([0-9]*\)/"v\1":{"size":2,"distance":"Dot"}/g')
like "$(get -m 120 -w ' %{http_code}' -X PUT "$url/collections/wide" -d "{\"shard_number\":256,\"vectors\":{$vectors}}")" \
	'"error":"Insufficient storage: PostgreSQL.s table of locks is full\. .*postgres\.settings\.max_locks_per_transaction".* 507$' "a collection that needs more is 507, with the setting"
is "$(status "$url/collections/wide")" 404 "nothing of it is left"
is "$(status -X PUT "$url/collections/wide" -d "{\"shard_number\":2,\"vectors\":{$vectors}}")" 200 "one of fewer shards can be had"
is "$(status -X DELETE "$url/collections/wide")" 200 "and deleted"
kill -TERM "$pid"
wait "$pid"
is $? 0 "it ends in order"

# ---- a PostgreSQL that is there already ----

server_start existing fsync=off
launch existing --postgres-url "host=$PGHOST port=$PGPORT user=postgres dbname=postgres"
ok "it uses an existing PostgreSQL" wait_until 300 quietly ready
is "$(status -X PUT "$url/collections/there" -d '{"vectors":{"size":2,"distance":"Dot"}}')" 200 "collections are made there"
is "$(sql 'SELECT count(*) FROM qdrant.there')" 0 "and are seen in psql"
ok "and no PostgreSQL of our own runs" no_postgres
first=$pid
QDRANT__SERVICE__HTTP_PORT=$((port + 2)) QDRANT__SERVICE__GRPC_PORT=$((port + 10002)) QDRANT__STORAGE__STORAGE_PATH=second launch second \
	--postgres-url "host=$PGHOST port=$PGPORT user=postgres dbname=postgres"
wait "$pid"
is $? 1 "a second sidecar on the same database ends"
like "$(tail -n 1 second.log)" 'another vecextd uses the database "postgres"' "and says why"
pid=$first
# A lock as CREATE INDEX has it, on which more updates wait than there are workers.
table=$(sql "SELECT table_name FROM qdrant_storage.collection_sizes WHERE name = 'there'")
sql "BEGIN; LOCK TABLE qdrant_storage.$table IN SHARE MODE; SELECT pg_sleep(600)" >/dev/null 2>&1 &
is_locked() { [ "$(sql "SELECT count(*) FROM pg_locks WHERE relation = 'qdrant_storage.$table'::regclass AND mode = 'ShareLock'")" = 1 ]; }
ok "a table is locked" wait_until 300 quietly is_locked
for i in {1..40}; do
	curl -s -m 300 -X PUT "$url/collections/there/points?wait=true" -d '{"points":[{"id":'"$i"',"vector":[1,2]}]}' >>waiting.answers &
done
is_waiting() { [ "$(sql 'SELECT count(*) FROM pg_locks WHERE NOT granted')" = 1 ]; }
ok "updates wait for it" wait_until 300 quietly is_waiting
sleep 2
is "$(get "$url/healthz")" "healthz check passed" "the sidecar is healthy meanwhile"
is "$(status -X POST "$url/collections/there/points/query" -d '{"query":[1,2]}')" 200 "and searches"
unlock() { sql "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE '%pg_sleep(600)' AND pid <> pg_backend_pid()" >/dev/null; }
kill -TERM "$pid"
in_long_run "it gives up waiting updates after 30 seconds" || unlock
ok "it ends on a signal while updates wait" wait_until 300 quietly gone "$pid"
wait "$pid"
is $? 0 "with status 0, and leaves that PostgreSQL alone"
unlock
is "$(sql 'SELECT 1')" 1 "which runs on"
launch starting
wait_until 300 quietly grep -q 'starting PostgreSQL' starting.log
kill -TERM "$pid"
wait "$pid"
is $? 0 "a signal during the start ends it"
ok "with its PostgreSQL" wait_until 300 quietly no_postgres

# ---- TLS ----

openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=localhost -keyout key.pem -out one.pem >/dev/null 2>&1
openssl req -x509 -key key.pem -days 1 -subj /CN=localhost -set_serial 4711 -out two.pem >/dev/null 2>&1
cp one.pem cert.pem
export QDRANT__SERVICE__ENABLE_TLS=true QDRANT__TLS__CERT=cert.pem QDRANT__TLS__KEY=key.pem QDRANT__TLS__CERT_TTL=1
secure=https://127.0.0.1:$port
QDRANT__STORAGE__RECOVERY_MODE='too little memory' launch tls
ok "it starts with TLS" wait_until 300 quietly curl -skf -m 5 "$secure/readyz"
is "$(get -k "$secure/healthz")" "healthz check passed" "TLS is served"
is "$(status "$url/healthz")" 000 "plain HTTP is not"
like "$(get -k -w '%{http_code}' -X POST "$secure/collections/c/points/count" -d '{}')" 'too little memory.*500$' "in recovery mode points are out of reach"
like "$(get -k "$secure/collections")" '"name":"c"' "but collections are listed"
like "$(get -k "$secure/metrics")" 'app_status_recovery_mode 1' "and metrics tell"
serial() { openssl s_client -connect "127.0.0.1:$port" </dev/null 2>/dev/null | openssl x509 -noout -serial; }
before=$(serial)
cp two.pem cert.pem
new_certificate() { [ "$(serial)" = serial=1267 ]; }
ok "a new certificate is taken" wait_until 300 quietly new_certificate
like "$before" '^serial=' "instead of the old one"
kill -TERM "$pid"
wait "$pid"
is $? 0 "it ends with TLS, too"
export QDRANT__SERVICE__VERIFY_HTTPS_CLIENT_CERTIFICATE=true QDRANT__TLS__CA_CERT=two.pem
launch mtls
ok "with client certificates" wait_until 300 quietly curl -skf -m 5 --cert two.pem --key key.pem "$secure/readyz"
is "$(status -k "$secure/healthz")" 000 "who has none is refused"
kill -TERM "$pid"
wait "$pid"
is $? 0 "and it ends"
QDRANT__TLS__CERT=absent.pem "$program" >absent.log 2>&1
is $? 1 "a missing certificate is status 1"
like "$(cat absent.log)" 'TLS certificate absent.pem: No such file or directory' "and named"
done_testing
