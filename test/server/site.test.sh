#!/usr/bin/env bash
# site.test.sh: `make site` builds the manual without a broken link, and the site needs no network.
STAGE_BIN=unused
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/installers.sh"

ok "the plot shows the recorded results" diff "$repo/docs/pictures/recall.svg" <("$repo/bench/report/plots" --manual)

python_client site "$repo/docs/site/requirements.txt" || { skip "the site" "$missing" && done_testing; exit; }
# The cached environment takes the place of the one that make would install.
builds "the site" make -s -C "$repo" site BUILD="$tap_work" SITE_TOOLS="$client_dir" -o "$client_dir/requirements.txt" \
	REPOSITORY=https://forge.example/vecext/blob/main
cd "$tap_work/site" || exit 1

is "$(find . -name '*.html' ! -name 404.html | wc -l)" "$(find "$repo/docs" -name '*.md' | wc -l)" "it has every page"
ok "the search knows their sections" grep -q 'sql/hnsw.html#choose-a-distance' search/search_index.js
ok "links to sources lead to the repository" \
	grep -q 'href="https://forge.example/vecext/blob/main/src/hnsw/README.md"' internals/hnsw.html
is "$(grep -rE '<(script|link|img|iframe)[^>]* (src|href)="(https?:)?//' --include='*.html' -l .)" "" "no page loads from a host"
is "$(grep -rE '(url\(|@import )["'"'"']?(https?:)?//' --include='*.css' -l .)" "" "and no style does"
is "$(grep -rE '```|^<p>\|' --include='*.html' -l .)" "" "all blocks of code and all tables are rendered"
done_testing
