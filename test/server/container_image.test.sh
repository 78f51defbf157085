#!/usr/bin/env bash
# container_image.test.sh: builds the image of vecextd by its Dockerfile and runs it, both in namespaces.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/images.sh"

try_image bookworm vecextd_image
done_testing
