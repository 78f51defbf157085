# shellcheck shell=bash disable=SC2034
# server_settings.sh: what the suites' servers start with, unless a suite says otherwise.
server_settings=(
	# What it has done by a given moment depends on the machine's speed.
	autovacuum=off
	# Plans with a disabled node exceed every cost limit. They are still compiled, but without the slow passes.
	jit_inline_above_cost=-1
	jit_optimize_above_cost=-1
)
# A suite adds these to get the background work that users have by default, only sooner.
background_work=(autovacuum=on autovacuum_naptime=1 vecext.measure_recall=on)
