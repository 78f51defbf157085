#!/usr/bin/env bash
# readme.test.sh: the SQL of README.md and docs/ runs when a reader pastes it unchanged. That holds for each
# page right after the README, and for all pages in one session. A block of text right after SQL is its output.
. "$(dirname "$0")/../harness/tap.sh"

# These need vecextd. The suites server_manual, embedded_columns, search_replica, cluster_sql and orms paste them.
elsewhere='server/(storage|sql-writes|attached-tables|embedded-columns|search-replica)|operations/(security|shared-database)|cluster/(sql|orms)'
mapfile -t pages < <(cd "$repo/docs" && grep -oE '[a-z/-]+\.md' README.md | awk '!seen[$0]++' | xargs grep -sl '^```sql$' | grep -vE "^($elsewhere).md")
at_least "${#pages[@]}" 25 "the manual has pages with SQL"

examples() { awk '/^```sql$/ { shown = 1; next } /^```$/ { shown = 0 } shown' "$@"; }
outputs() {
	awk '/^```$/ { if (shown) printf "\f"; after_sql = in_sql; in_sql = shown = 0; next }
		shown; /^```sql$/ { in_sql = 1 } /^```text$/ { shown = after_sql } /./ { after_sql = 0 }' "$@"
}
# pastes DATABASE FILE...: in one session.
pastes() {
	local printed output
	printed=$(examples "${@:2}" | psql -Xq -d "$1" -v ON_ERROR_STOP=1 | sed 's/ *$//') || return 1
	while IFS= read -r -d $'\f' output; do
		[[ $printed == *"$output"* ]] || { echo "it does not print: $output"; return 1; }
	done < <(outputs "${@:2}")
}

server_start together
together=("${pages[@]/#/$repo/docs/}")
ok "all pages run in one session" pastes postgres "$repo/README.md" "${together[@]}"
server_stop together

server_start readme
createdb readme
ok "README.md runs" pastes readme "$repo/README.md"
for page in "${together[@]}"; do
	database=$(sed -E 's|.*/docs/(sql/)?||; s|\.md$||; s|[/-]|_|g' <<<"$page")
	createdb -T readme "$database"
	ok "${page#"$repo/"} runs after it" pastes "$database" "$page"
done

reranked=$(sed -n '/^WITH candidates/,/;$/p' "$repo/docs/sql/ranking.md")
is "$(sql -d ranking "$reranked" | head -n 1 | cut -d '|' -f 1)" 41 "late interaction ranks the best match first"
hybrid=$(sed -n '/^WITH lexical/,/;$/p' "$repo/docs/sql/text-search.md")
is "$(sql -d text_search "$hybrid" | cut -d '|' -f 1 | xargs)" "2 3 1" "the hybrid search ranks the best match first"
is "$(sql -d text_search "SET enable_seqscan = off; EXPLAIN $hybrid" | grep -c 'Vector Search')" 2 "and can use both indexes"
is "$(sql -d search_box "$(sed -n '/^SELECT id FROM notes, /,/;/p' "$repo/docs/sql/search-box.md")" | xargs)" "3 2" "a synonym ranks second"
# page_query BEGINNING: that statement of the page.
page_query() { awk -v start="$1" 'index($0, start) == 1 { shown = 1 } shown { print } /;$/ { shown = 0 }' "$repo/docs/sql/search-page.md"; }
is "$(sql -d search_page "$(page_query 'SELECT id, title')")" \
	"$(sed -nE 's/^\| ([0-9]) \| (.*) \| .(.*). \|$/\1|\2|\3/p' "$repo/docs/sql/search-page.md")" "its hits are those that it shows"
is "$(sql -d search_page "$(page_query 'SELECT section')" | xargs)" "guides|2 news|1 |3" "it counts them"
is "$(sql -d search_page "$(page_query 'SELECT * FROM search_posts')" | cut -d '|' -f 1 | xargs)" "1 2 3" "its hybrid search ranks them"
is "$(sql -d search_page "SET enable_seqscan = off; EXPLAIN $(page_query 'SELECT * FROM search_posts')" | grep -c 'Vector Search')" 2 "by both indexes"
# operation FIRST LAST: the statement of these pages from one line to another.
operation() { sed -n "/^$1/,/$2\$/p" "$repo"/docs/{install,operations/monitoring}.md; }
createdb monitoring
ok "indexes in all states exist" psql -Xq -d monitoring -v ON_ERROR_STOP=1 -f "$repo/test/server/readme/monitoring.sql"
is "$(operation 'SELECT c.oid::regclass AS index' ';' | psql -XAtqd monitoring | cut -d '|' -f 1,2 | sort)" $'items_hnsw|0\nitems_ivfflat|0' "all indexes that can be asked are shown at a glance"

# preload FIRST: what the server preloads after that statement and a restart.
preload() {
	operation "$1" gexec | psql -Xqv ON_ERROR_STOP=1
	server_stop readme
	server_start readme
	sql "SHOW shared_preload_libraries"
}
add="SELECT 'ALTER SYSTEM SET shared_preload" remove="SELECT CASE others"
is "$(preload "$add")" vecext "vecext is preloaded"
is "$(preload "$remove")" "" "and no more"
sql "ALTER SYSTEM SET shared_preload_libraries = auto_explain, pg_prewarm"
is "$(preload nothing)" "auto_explain, pg_prewarm" "other libraries"
is "$(preload "$add")" "auto_explain, pg_prewarm, vecext" "stay when it is added"
is "$(preload "$remove")" "auto_explain, pg_prewarm" "and when it is removed"
done_testing
