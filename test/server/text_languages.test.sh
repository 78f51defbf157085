#!/usr/bin/env bash
# text_languages.test.sh: tokenizer version 2 finds the words of each language, and version 1 keeps its tokens.
. "$(dirname "$0")/../harness/tap.sh"
export PGCLIENTENCODING=UTF8
server_start main
sql "CREATE EXTENSION vecext"

# Each case is asked of an inverted index, and of the sparse vectors of BM25.
while IFS='|' read -r language more text query expected; do
	parameters="{\"tokenizer_version\": 2, \"language\": \"$language\"${more:+, $more}}"
	is "$(sql "CREATE TEMP TABLE t AS SELECT U&'$text' AS body; SET enable_seqscan = off;
		CREATE INDEX i ON t USING inverted (body text_bm25_ops (parameters = '$parameters'));
		SELECT EXISTS (SELECT FROM t WHERE body <#> to_textquery('$query', 'i') < 0),
			bm25_document(body, '$parameters') && bm25_query('$query', '$parameters') FROM t" 2>&1)" \
		"$expected|$expected" "$language $more: $query in $text"
done <<'END'
chinese||今天上海的天气很好|天气|t
chinese||今天上海的天气很好|北京的天空|f
chinese||请拨打12345热线|12345|t
chinese||使用PostgreSQL数据库|postgresql|t
chinese||价格是１２８元|128|t
chinese||中华人民共和国|人民|t
chinese||研究生命的起源|生命|t
chinese||任务已经完成|定时任务|t
chinese||我家的小猫|猫|t
chinese||資料庫管理系統|資料庫|t
chinese|"min_token_len": 3|今天天气很好|天气|t
chinese|"tokenizer": "prefix"|安装nginx服务|ngi|t
none|"tokenizer": "multilingual"|请拨打 12345 热线|12345|t
japanese||東京タワーに行きました|東京|t
japanese||東京タワーに行きました|タワー|t
japanese||寿司を食べました|食べる|t
japanese||データベースサーバーの設定|サーバ|t
japanese||ﾃﾞｰﾀを保存|データ|t
japanese||コンピューターの本|センター|f
ja||2024年のiPhone|iphone|t
korean||부산에서 만나요|부산|t
korean||부산은 항구다|부산에서|t
korean||서울에서 만나요|부산에서|f
korean||삼성전자 Galaxy24를|galaxy24|t
korean||\1107\116E\1109\1161\11AB|부산|t
thai||วันนี้อากาศดีมาก|อากาศ|t
none||नमस्ते|रास्ते|f
hindi||लड़कियों की किताबें|किताब|t
bengali||শক্তি|মুক্তি|f
tamil||வணக்கம்|இயக்கம்|f
turkish||İzmir|izmir|t
turkish||ISPARTA|ısparta|t
turkish|"ascii_folding": true|DİYARBAKIR|diyarbakir|t
spanish|"ascii_folding": true|organizaciones|organización|t
spanish|"ascii_folding": true|organizaciones|organizacion|t
french|"ascii_folding": true|la sécurité|securite|t
french|"ascii_folding": true|la securite|sécurité|t
none||cafe\0301|café|t
none||data\00ADbase|database|t
english||The running foxes|run|t
END

sql "CREATE TABLE news AS SELECT id, body, jsonb_build_object('body', body) AS payload
	FROM unnest('{预报说天气不好,明天的天气预报,天气很好的一天,气象台}'::text[]) WITH ORDINALITY t (body, id)"
index() { sql "CREATE INDEX $1 ON news USING inverted (body text_bm25_ops (parameters = '$2'))" 2>&1; }
is "$(index second '{"language": "zh", "tokenizer_version": 2}')$(index korean '{"language": "korean"}')" "" "version 2 gives no notice"
is "$(sql "SELECT id FROM news WHERE body @@ to_textquery('天气预报', 'second') ORDER BY body <#> to_textquery('天气预报', 'second')" | xargs)" \
	"2 1 3" "words side by side rank first"
sql "CREATE INDEX ON news USING gin (payload payload_text_ops (path = 'body', parameters = '{\"tokenizer_version\": 2}'))"
filtered() {
	sql "SET enable_seqscan = off; SELECT id FROM news WHERE payload_match(payload, '{\"must\": {\"key\": \"body\", \"match\": {\"$1\": \"天气预报\"}}}',
		'{\"body\": {\"type\": \"text\", \"tokenizer_version\": 2}}') ORDER BY id" | xargs
}
is "$(filtered text), $(filtered phrase)" "1 2, 2" "text filters find all words, or the phrase"

like "$(index first '{"language": "chinese"}')" '"tokenizer_version": 3' "an index of version 1 gets a notice"
is "$(sql "SELECT json_object_keys(to_textquery('天气预报', 'first')::text::json -> 'terms')" 2>/dev/null)" 天气预报 "and keeps its tokens"
is "$(sql "SELECT count(plain_textquery(body)) FROM news" 2>&1 | grep -c NOTICE)" 1 "Chinese queries with default settings get one notice"
like "$(index fourth '{"tokenizer_version": 4}')" '"tokenizer_version" cannot be 4' "an unknown version is refused"

second='{"tokenizer_version": 2}'
ok "a letter with 400,000 marks takes linear time" \
	sql "SET statement_timeout = '30s'; SELECT plain_textquery('a' || repeat(U&'\0301', 200000) || repeat(U&'\0316', 200000), '$second') IS NULL"
like "$(sql "SELECT textquery_headline(repeat('上海很好', 20) || U&'天气\F900', plain_textquery('天气', '$second'), 20)")" \
	'好<b>天气</b>' "a headline marks a word beside a character that is normalized"
index french '{"tokenizer_version": 2, "language": "french", "ascii_folding": true}'
sql "INSERT INTO news VALUES (5, 'la sécurité nationale'), (6, 'la securite nationale')"
for phrase in 'securite nationale' 'sécurité nationale' sécurité; do
	is "$(sql "SET enable_seqscan = off; SELECT count(*) FROM news WHERE body @@ websearch_to_textquery('\"$phrase\"', 'french')")" 2 \
		"the phrase $phrase is found with and without accents"
done
sql "INSERT INTO news VALUES (7, 'ΚΟΣΜΟΣ'), (8, 'ΚΟΣ')"
is "$(sql "SELECT count(*) FROM news WHERE body @@ websearch_to_textquery('ΚΟΣ*', 'second')")" 2 "a Greek prefix may end with a sigma"

# as_typed PARAMETERS TEXT: each beginning of each word finds the text, in pending rows and in merged segments.
as_typed() {
	local missed="SET enable_seqscan = off; SELECT left(word, n) FROM string_to_table('$2', ' ') word, generate_series(1, length(word)) n
		WHERE NOT EXISTS (SELECT FROM typed WHERE body @@ websearch_to_textquery(left(word, n) || '*', 'typed_body') AND body = word)
		UNION ALL SELECT message FROM inverted_check('typed_body')"
	sql "SET client_min_messages = error; DROP TABLE IF EXISTS typed; CREATE TABLE typed AS SELECT 'cars' AS body;
		CREATE INDEX typed_body ON typed USING inverted (body text_bm25_ops (parameters = '$1'));
		INSERT INTO typed SELECT string_to_table('$2', ' ')"
	is "$(sql "$missed" 2>&1)" "" "pending words are found while they are typed: $2"
	sql "SELECT inverted_merge('typed_body', true)" >/dev/null
	is "$(sql "$missed" 2>&1)" "" "and merged ones"
}
as_typed '{"language": "russian"}' 'Программирование книгами'
as_typed '{"language": "german"}' 'Häusern Straßen'
as_typed '{"language": "spanish", "ascii_folding": true, "tokenizer_version": 2}' 'organización rápidamente'
as_typed '{"language": "english"}' 'Hunting running happiness studying dying generalizations carpets'
found() { sql "SELECT string_agg(textquery_headline(body, q), ' ') FROM typed, websearch_to_textquery('$1', 'typed_body') q WHERE body @@ q AND body <#> q < 0"; }
is "$(found 'hunti*')" '<b>Hunting</b>' "a prefix that is longer than the stem scores and is marked"
is "$(found 'carp*')$(found 'huntx*')" '<b>carpets</b>' "it finds no other word that it begins with"
is "$(found 'h* -hunti*')" '<b>happiness</b>' "and it can be excluded"

sql "CREATE DATABASE latin ENCODING LATIN1 LOCALE 'C' TEMPLATE template0"
export PGDATABASE=latin PGCLIENTENCODING=UTF8
sql "CREATE EXTENSION vecext"
micro="plain_textquery('µm café', '$second')"
like "$(sql "SELECT $micro")" '"\\u03bcm": 1, "café": 1' "a query in LATIN1 escapes only what that lacks"
is "$(sql "SELECT '5 µm'::text @@ $micro::text::textquery")" t "and is read back"
long=$(printf 'é%.0s' {1..3000})
like "$(sql "SELECT '{\"terms\": {\"$long\\ud83d\\ude00\": 1}}'::textquery" | sed "s/$long//")" '"\\ud83d\\ude00"' "so does a long token with an emoji"
done_testing
