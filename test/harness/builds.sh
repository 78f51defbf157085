#!/bin/sh
# builds.sh: runs a build as a suite of one case.
#
# usage: builds.sh COMMAND...
"$@" && printf 'ok 1 - %s\n1..1\n' "$*"
