#!/usr/bin/env bash
# text_libraries.test.sh: indexes record the versions of Snowball and ICU. After a change, PostgreSQL warns
# and vecextd rebuilds. The newer libraries are played by a variant of the extension.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/relink.sh"
own_stage
build_sidecar
trap '"$harness/sidecar.sh" stop "$tap_work/node"; tap_cleanup' EXIT

icu=$(pkg-config --modversion icu-uc | cut -d . -f 1)
stemmer='{"type": "snowball", "language": "english"}'
stemmed="payload_text_ops (path = 'body', parameters = '{\"stemmer\": $stemmer}')"
server_start main
sql "CREATE DATABASE api"
sql "CREATE EXTENSION vecext;
	CREATE TABLE t (body text, tags int[], payload jsonb);
	CREATE INDEX pending ON t USING gin (payload $stemmed);
	INSERT INTO t SELECT b, ARRAY[i], jsonb_build_object('body', b, 'code', 'c' || i)
	FROM generate_series(1, 3000) i, concat('university café w', i) b;
	CREATE INDEX \"Ranked one\" ON t USING inverted (body text_bm25_ops (parameters = '{\"language\": \"english\"}'));
	CREATE INDEX columns ON t USING gin (tags, payload $stemmed, tags);
	CREATE INDEX ascii ON t USING gin (payload payload_text_ops (path = 'code'));
	CREATE INDEX ON t USING gin (payload);
	CREATE TABLE parts (body text) PARTITION BY LIST (body);
	CREATE UNLOGGED TABLE part PARTITION OF parts DEFAULT;
	CREATE INDEX ON parts USING inverted (body)"
indexes() { sql "SELECT string_agg(index::text, ' ' ORDER BY index::text COLLATE \"C\") FROM text_index_versions() WHERE $1"; }
warnings() { sql -c "TABLE t LIMIT 0" "TABLE t LIMIT 0" 2>&1; }

is "$(sql "SELECT plain_textquery('university organization international added', '{\"language\": \"en\"}')::text::json -> 'terms'")" \
	'{"ad": 1, "organ": 1, "intern": 1, "univers": 1}' "the stems are those of Snowball 2.2"
is "$(indexes "(library, built_with, installed) = ('Snowball', '2.2', '2.2')")" '"Ranked one" columns pending' "indexes record Snowball"
is "$(indexes "(library, built_with) = ('ICU', '$icu')")" '"Ranked one" columns part_body_idx pending' "and ICU"
is "$(warnings)" "" "nothing warns while the versions agree"

port=$(free_port)
start_node() {
	"$harness/sidecar.sh" start "$tap_work/node" "$port" "VECEXT__POSTGRES__URL=host=$PGHOST port=$PGPORT dbname=api user=postgres"
}
request() { curl -sS --fail-with-body -X "$1" "http://127.0.0.1:$port/collections/docs$2" ${3:+--json "$3"}; }
ok "vecextd starts" start_node
ok "with a collection" request PUT "" '{"vectors": {}, "shard_number": 2}'
ok "a text index" request PUT "/index?wait=true" "{\"field_name\": \"body\", \"field_schema\": {\"type\": \"text\", \"scoring\": true, \"stemmer\": $stemmer}}"
ok "and a point" request PUT "/points?wait=true" '{"points": [{"id": 1, "vector": {}, "payload": {"body": "a university"}}]}'
"$harness/sidecar.sh" stop "$tap_work/node"

# Like Snowball 3, this stemmer keeps more of "university".
cat >"$tap_work/newer.cpp" <<END
#include <string_view>
extern "C" {
const char *__real_sb_stemmer_stem(void *, const char *, int);
const char *__wrap_sb_stemmer_stem(void *stemmer, const char *word, int size)
{
	return __real_sb_stemmer_stem(stemmer, word, size - (std::string_view(word, size) == "university"));
}
void __wrap_u_getVersion_$icu(unsigned char *version) { version[0] = 200; }
}
END
server_crash main
ok "newer libraries are installed" relink "$tap_work/newer.cpp" "-Wl,--wrap=sb_stemmer_stem,--wrap=u_getVersion_$icu"
server_start main
sql "INSERT INTO t SELECT * FROM t LIMIT 1" 2>/dev/null
is "$(indexes "library = 'Snowball' AND built_with <> installed")" '"Ranked one" columns pending' "the change is listed, also after new rows"
like "$(warnings)" "index \"columns\" was built with ICU $icu, but this server has 200" "a query warns"
like "$(warnings)" 'Run REINDEX INDEX CONCURRENTLY public."Ranked one"' "and names the cure"
is "$(warnings | grep -c WARNING)" 6 "once a session for each index and library"
like "$(sql "SELECT bm25_query('university')" 2>&1)" "does not have Snowball 2.2" "vectors of BM25 get a notice"
server_standby standby main
is "$(indexes "library = 'ICU' AND built_with <> installed")" '"Ranked one" columns pending' "a standby lists those that it can read"
use main
sql -c "REINDEX TABLE CONCURRENTLY t" "REINDEX TABLE part" 2>/dev/null
is "$(indexes "built_with <> installed")$(warnings)" "" "REINDEX ends the warnings"

ok "vecextd starts again" start_node
like "$(<"$("$harness/sidecar.sh" log "$tap_work/node")")" 'rebuilding the text index on "body" of collection "docs"' "it reports the change"
is_green() { request GET "" | grep -q '"status":"green"'; }
ok "the collection turns green" wait_until 60 is_green
is "$(sql -d api "SELECT count(*) FILTER (WHERE built_with <> installed), count(DISTINCT index) FROM text_index_versions()")" "0|4" "with new indexes"
like "$(request POST /points/count '{"filter": {"must": {"key": "body", "match": {"text": "university"}}}}')" '"count":1' "which find the word"
done_testing
