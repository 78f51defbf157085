#!/usr/bin/env bash
# sanitize.sh: suite "sanitize", the core and its unit tests again under
# AddressSanitizer and UndefinedBehaviorSanitizer.
set -e
cd "$(dirname "$0")/../../.."
. test/sanitize/options.sh

# These mostly repeat code that other tests reach, and are slow here. The suite "unit" runs them.
slow='UpperLevelsMoveToo|InterruptedPointsAreLinkedOnce|IntegerGrid|RescoringFindsTheNearest'
slow+='|TheErrorOfTheTheory|TheErrorOfTheSample|AreFoundInAnyLayout|GraphIsAsGoodAsInMemory'
[ -z "${VECEXT_TEST_LONG:-}" ] || slow=
[ -z "$slow" ] || echo "# left to make check-long: the slowest tests"
test/sanitize/build.sh address vecext_unit
UNIT_SOURCE=test/sanitize UNIT_TARGET=vecext_unit UNIT_FOLDER=unit UNIT_EXCLUDE=$slow \
	exec test/harness/unit_tests.sh build/sanitize-address
