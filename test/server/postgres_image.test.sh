#!/usr/bin/env bash
# postgres_image.test.sh: a private Docker engine builds the extension's images, and runs them.
STAGE_BIN=unused
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/images.sh"

has_tools micromamba || skip_all "$missing"
cached pgvector-15 "$(uname -m)" \
	timeout 600 micromamba create -y -p ./prefix --override-channels -c conda-forge postgresql=15 pgvector || skip_all "$missing"
export PGVECTOR=$cached_dir/prefix

images_start bookworm
builds "the stand-in for the official image" docker build "${build_flags[@]}" --tag postgres:15-bookworm "$scripts/postgres_base"
release pg15
docker tag trial/postgres:pg15 vecext:pg15
# A release has this image only from PostgreSQL 18 on.
builds "the extension image" env -C "$root/context" docker build "${build_flags[@]}" --build-arg PG_MAJOR=15 \
	--file cluster/packaging/postgres/Dockerfile --target cloudnative-pg --tag extension:15 .

engine_start run
try_images postgres_image
done_testing
