#!/usr/bin/env bash
# postgres_image.test.sh: builds the extension's images by their Dockerfile and runs them, both in namespaces.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/images.sh"

has_tools micromamba || skip_all "$missing"
cached pgvector-15 "$(uname -m)" \
	timeout 600 micromamba create -y -p ./prefix --override-channels -c conda-forge postgresql=15 pgvector || skip_all "$missing"
export PGVECTOR=$cached_dir/prefix

try_image bookworm postgres_image
done_testing
