# shellcheck shell=bash
# pgvector.sh: a real pgvector in a private PostgreSQL, and what the suites of vecext-adopt compare.
# Source it after tap.sh.
own_stage
libraries=$("$STAGE_BIN/pg_config" --pkglibdir) scripts=$("$STAGE_BIN/pg_config" --sharedir)/extension
[[ $libraries != "$("${PG_CONFIG:-pg_config}" --pkglibdir)" ]] || bail_out "$libraries is not a private copy"
PATH=${repo:?}/build/alias:$PATH
inputs=$repo/test/server/adopt

# Each sets `pgvector` to a folder that has the library and the scripts somewhere below it.
debian_pgvector() { # RELEASE
	cached "pgvector-$1" "$("$STAGE_BIN/pg_config" --version)" build_pgvector "$1" || skip_all "${missing:?}"
	pgvector=${cached_dir:?}
}
conda_pgvector() { # VERSION, which must have a build for this PostgreSQL
	local major
	major=$("$STAGE_BIN/pg_config" --version | grep -oE '[0-9]+' | head -1)
	has_tools micromamba || skip_all "$missing"
	CONDA_PKGS_DIRS=${test_cache:?}/conda cached "pgvector-$1" "$major" \
		micromamba create -y -p ./usr --override-channels -c conda-forge "pgvector=$1" "libpq=$major" || skip_all "$missing"
	pgvector=$cached_dir
}
build_pgvector() {
	"${harness:?}/debian_unpack.sh" deb-src "$1" pgvector source &&
		make -s -C source install DESTDIR="$PWD" with_llvm=no CFLAGS='-O0 -fPIC -fwrapv' && rm -r source
}

remove_vector_files() { rm -f "$libraries/vector.so" "$scripts"/vector{.control,--*}; }
install_alias() { remove_vector_files && "$repo/sql/alias/install.sh" install "$scripts" "$libraries"; }
install_pgvector() {
	remove_vector_files
	find "$pgvector" -name vector.so -exec install -t "$libraries" {} + \
		-o \( -name vector.control -o -name 'vector--*.sql' \) -exec install -m 644 -t "$scripts" {} +
	[ -e "$libraries/vector.so" ] || bail_out "$pgvector has no pgvector"
}

run_file() { psql -XAtq -v ON_ERROR_STOP=1 -d "$1" -f "$2" || report_fault "a script failed" "$2"; } # DATABASE FILE
create_shop() { createdb "$1" && run_file "$1" "$inputs/shop.sql"; }

# All that must equal a new installation.
describe() { # DATABASE
	pg_dump --schema-only "$1" | grep -vE '^\\(un)?restrict '
	{ run_file "$1" "$repo/test/server/extension_upgrade/definitions.sql" && run_file "$1" "$inputs/catalog.sql"; } | LC_ALL=C sort
}
is_like() { is "$(describe "$1" 2>&1 | diff - "${tap_work:?}/$2.txt" | head -20)" "" "$3"; } # DATABASE MODEL NAME
keep_model() { describe "$1" >"$tap_work/$1.txt"; }
