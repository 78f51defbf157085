#!/usr/bin/env bash
# dashboard_sources.sh: suite "dashboard_sources" checks the dashboard's TypeScript, and that
# cluster/dashboard/built is what it gives. It is the only suite of the dashboard that needs Node.
STAGE_BIN=unused
. "$(dirname "$0")/../tap.sh"
sources=$repo/cluster/dashboard/source

has_tools node npm || skip_all "$missing"
download "the dashboard's tools" timeout 900 make -s -C "$repo" dashboard-tools || skip_all "$missing"

run() { npm --prefix "$sources" --silent run "$1"; }

ok "types, lint and format" run check
ok "unit tests" run test
export DASHBOARD_OUT=$tap_work/built
rm -rf "$DASHBOARD_OUT"
ok "the sources build" run build
ok "built/ is what they give; otherwise run make dashboard" diff -rq "$DASHBOARD_OUT" "$repo/cluster/dashboard/built"
done_testing
