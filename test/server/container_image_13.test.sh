#!/usr/bin/env bash
# container_image_13.test.sh: the suite container_image on Debian 13. The Dockerfile compiles everything.
export DEBIAN=trixie
. "$(dirname "$0")/container_image.test.sh"
