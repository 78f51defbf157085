#!/usr/bin/env bash
# container_image.test.sh: builds the image of vecextd by its Dockerfile and runs it, both in namespaces.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/images.sh
. "$harness/images.sh"

try_image bookworm vecextd_image
done_testing
