#!/usr/bin/env bash
# sanitize_build.sh: suite "sanitize_build", which builds the programs of the suites sanitize and fuzz.
"$(dirname "$0")/../../sanitize/build.sh" address all || { echo "Bail out! the instrumented programs do not build"; exit 1; }
printf 'ok 1 - the unit tests and the fuzzers build with sanitizers\n1..1\n'
