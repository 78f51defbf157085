#!/usr/bin/env bash
# container_image.test.sh: a private Docker engine builds the image of vecextd, and runs it alone, by the compose
# files, as the chart's pods and by Testcontainers. DEBIAN names another release.
STAGE_BIN=unused
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/release_tools.sh"
. "$harness/installers.sh"
. "$harness/images.sh"

hash helm docker-compose 2>/dev/null || skip_all "$missing"
python_client testcontainers "$scripts/requirements.txt" || skip_all "$missing"

# Every image has PostgreSQL 15 of bookworm, so a newer one has two versions.
case ${DEBIAN:-bookworm} in
bookworm) images_start bookworm && megabytes=300 ;;
*) images_start "$DEBIAN" bookworm && megabytes=350 ;;
esac
release vecextd
for tag in root unprivileged; do docker tag "trial/vecextd:1-$DEBIAN-$tag" "vecextd:$tag"; done
for name in vecextd vecext-cluster-peer{1,2,3}; do docker tag "trial/vecextd:1-$DEBIAN" "$name"; done
at_most "$(docker image inspect vecextd | jq '.[0].Size / 1e6 | ceil')" "$megabytes" "the image's megabytes"
builds "a derived image that installs a package" docker build "${build_flags[@]}" - <<'DOCKERFILE'
FROM vecextd
USER 0
RUN apt-get update && apt-get install -y --no-install-recommends less
DOCKERFILE

engine_start run
try_images vecextd_image
try_images deployments
TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1 TESTCONTAINERS_CONNECTION_MODE=docker_host \
	try_images with_testcontainers "$client_dir/bin/python"
done_testing
