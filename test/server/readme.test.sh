#!/usr/bin/env bash
# readme.test.sh: the SQL that README.md and docs/ show runs as it stands there, over
# the tables of test/server/readme where a page expects some. For $1 on the right of a
# distance operator and for '[…]' there is a vector of the table.
. "$(dirname "$0")/../harness/tap.sh"

server_start readme
# runs DOCUMENT LEAST [TEMPLATE]: has at least so many statements, and they run, in a database of
# their own. TEMPLATE is the database of an earlier page that this one continues.
runs() {
	local name database examples tables
	name=$(basename "$1" .md)
	examples=$tap_work/$name.sql tables=$repo/test/server/readme/$name.sql
	database=$(tr 'A-Z-' 'a-z_' <<<"$name")
	awk '/^```sql$/ { shown = 1; next } /^```$/ { shown = 0 } shown' "$repo/$1" |
		sed -E "s/(<[-=#]>) (\\\$1|'\[…\]')/\1 (SELECT embedding FROM items LIMIT 1)/g; s/ <= \\\$2/ <= 2/" >"$examples"
	[ "$name" != filters ] || sed -i 's/FROM items/FROM shops/' "$examples"
	at_least "$(grep -c ';' "$examples")" "$2" "$1 has SQL"
	createdb -T "${3:-template1}" "$database"
	[ ! -e "$tables" ] || ok "with its tables" psql -Xq -d "$database" -v ON_ERROR_STOP=1 -f "$tables"
	ok "which runs" psql -Xq -o /dev/null -d "$database" -v ON_ERROR_STOP=1 -f "$examples"
}
runs README.md 5
runs docs/quickstart.md 7 readme
runs docs/sql/ranking.md 12
reranked=$(sed -n '/^WITH candidates/,/;$/p' "$repo/docs/sql/ranking.md")
is "$(sql -d ranking "$reranked" | head -n 1 | cut -d '|' -f 1)" 41 "late interaction ranks the best match first"
runs docs/sql/filtered-search.md 24
runs docs/sql/filters.md 6
runs docs/sql/payload-indexes.md 9 filters
runs docs/sql/hnsw.md 3
runs docs/sql/recall.md 7
runs docs/operations/memory.md 6
runs docs/sql/multivectors.md 11
runs docs/sql/sparse.md 17
runs docs/sql/text-search.md 15
hybrid=$(sed -n '/^WITH lexical/,/;$/p' "$repo/docs/sql/text-search.md")
is "$(sql -d text_search "$hybrid" | cut -d '|' -f 1 | xargs)" "2 3 1" "the hybrid search ranks the best match first"
is "$(sql -d text_search "SET enable_seqscan = off; EXPLAIN $hybrid" | grep -c 'Vector Search')" 2 "and can use both indexes"
runs docs/sql/search-box.md 10
is "$(sql -d search_box "$(sed -n '/^SELECT id FROM notes, /,/;/p' "$repo/docs/sql/search-box.md")" | xargs)" "3 2" "a synonym ranks second"
runs docs/sql/search-page.md 12
# page_query BEGINNING: that statement of the page.
page_query() { awk -v start="$1" 'index($0, start) == 1 { shown = 1 } shown { print } /;$/ { shown = 0 }' "$repo/docs/sql/search-page.md"; }
is "$(sql -d search_page "$(page_query 'SELECT id, title')")" \
	"$(sed -nE 's/^\| ([0-9]) \| (.*) \| .(.*). \|$/\1|\2|\3/p' "$repo/docs/sql/search-page.md")" "its hits are those that it shows"
is "$(sql -d search_page "$(page_query 'SELECT section')" | xargs)" "guides|2 news|1 |3" "it counts them"
is "$(sql -d search_page "$(page_query 'SELECT * FROM search_posts')" | cut -d '|' -f 1 | xargs)" "1 2 3" "its hybrid search ranks them"
is "$(sql -d search_page "SET enable_seqscan = off; EXPLAIN $(page_query 'SELECT * FROM search_posts')" | grep -c 'Vector Search')" 2 "by both indexes"
runs docs/server/running.md 2
runs docs/sql/languages.md 5
runs docs/operations/text-libraries.md 0 languages
runs docs/operations/upgrade.md 1 readme
runs docs/operations/monitoring.md 1
# operation FIRST LAST: the statement of these pages from one line to another.
operation() { sed -n "/^$1/,/$2\$/p" "$repo"/docs/{install,operations/monitoring}.md; }
is "$(operation 'SELECT c.oid::regclass AS index' ';' | psql -XAtqd monitoring | cut -d '|' -f 1,2 | sort)" $'items_hnsw|0\nitems_ivfflat|0' "all indexes that can be asked are shown at a glance"
runs docs/reference/settings.md 7
runs docs/troubleshooting.md 1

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
