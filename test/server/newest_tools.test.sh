#!/usr/bin/env bash
# newest_tools.test.sh: a user's `make` builds the extension with conda-forge's newest GCC, CMake, ICU, xsimd
# and PostgreSQL, which has no NLS. It finds no libstemmer there. The files that use gRPC compile with its newest version.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/other_postgresql.sh"

# The packages have no versions here, so the month makes the cache take new ones.
has_tools micromamba || skip_all "$missing"
packages=(postgresql gxx cmake icu xsimd libcurl libgrpc spdlog)
CONDA_PKGS_DIRS=$test_cache/conda cached_postgresql newest "${packages[*]} $(date +%Y-%m)" \
	micromamba create -y -p ./usr --override-channels -c conda-forge "${packages[@]}"
compiler=$prefix/bin/g++ copy=$tap_work/tree
note "$("$prefix/bin/pg_config" --version), $("$compiler" --version | head -n 1)"

rsync -a --delete --exclude=/.git --exclude-from="$repo/.gitignore" "$repo/" "$copy/"
unset STAGE_BIN VECEXT_TEST_LONG MAKEFLAGS MAKELEVEL
export PATH=$prefix/bin:$PATH PG_CONFIG=$prefix/bin/pg_config CXX=$compiler CMAKE_PREFIX_PATH=$prefix WERROR=yes
export OPTIMIZE=${OPTIMIZE:--O0}
# CMake would also find the system's libraries.
builds "the extension" make -s -C "$copy" CMAKE_FLAGS="-DVECEXT_CORE_OPTIMIZE=$OPTIMIZE -DCMAKE_IGNORE_PREFIX_PATH='/usr;/'"
like "$(ldd "$copy/vecext.so")" "$prefix/lib/libicuuc" "it has that ICU"

STAGE_BIN=$("$copy/test/harness/stage.sh" "$tap_work/pg")
export STAGE_BIN
server_start newest
sql "CREATE EXTENSION vecext; SELECT setseed(0.5);
	CREATE TABLE t AS SELECT i AS id, 'Größe ' || i AS body, jsonb_build_object('price', i + 0.1234567890123456789) AS payload,
		ARRAY(SELECT random() FROM generate_series(1, 32) WHERE i > 0)::vector(32) AS v FROM generate_series(1, 2000) i;
	CREATE INDEX t_v ON t USING hnsw (v vector_l2_ops); CREATE INDEX ON t USING inverted (body)" >/dev/null
is "$(sql -c 'SET enable_seqscan = off' "SELECT id FROM t ORDER BY v <-> (SELECT v FROM t WHERE id = 7) LIMIT 1")" 7 "a search finds its row"
no_rows "SELECT * FROM hnsw_check('t_v')" "the index is sound"
is "$(sql "SELECT id FROM t WHERE body @@ plain_textquery('1999')")" 1999 "so does a search of text"
is "$(sql "SELECT count(*) FROM t WHERE payload_match(payload, '{\"must\": {\"key\": \"price\", \"range\": {\"lt\": 3.2}}}')")" 3 "a filter reads floats"
like "$(sql "SELECT bm25_query('dogs')" 2>&1)" 'needs libstemmer' "a stemmer is refused"

for source in cluster/peer/rpc/*.cpp; do
	ok "$source compiles" "$compiler" -std=c++20 -fsyntax-only -Wall -Wextra -Werror -DSPDLOG_FMT_EXTERNAL -DSPDLOG_COMPILED_LIB \
		-isystem "$prefix/include" -I"$repo/cluster" -I"$repo/include" "$repo/$source"
done
done_testing
