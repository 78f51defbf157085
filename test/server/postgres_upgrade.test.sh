#!/usr/bin/env bash
# postgres_upgrade.test.sh: vecextd --upgrade-postgres, from the system's PostgreSQL to conda-forge's 18.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/other_postgresql.sh"

[[ $("$STAGE_BIN/pg_config" --version) < "PostgreSQL 18" ]] || skip_all "this PostgreSQL is not older than 18"
conda_postgresql 18
copy=$repo/build/with/regress_18 # shared with that suite, so the two cannot run at the same time
ok "the extension builds for PostgreSQL 18" \
	env COPY=regress_18 OPTIMIZE="${OPTIMIZE:--O1}" "$harness/run_with" "$prefix" extension_build
programs=$(PG_CONFIG=$prefix/bin/pg_config "$copy/test/harness/stage.sh" "$copy/build/pg")
adopt upgrade "$repo/test/e2e/run.sh" cluster/postgres_upgrade.py "$programs" "$prefix/bin"
done_testing
