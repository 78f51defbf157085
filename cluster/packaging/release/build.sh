#!/usr/bin/env bash
# build.sh: one job of the release workflow. It builds a product's packages and images with Docker, tries the
# main image, and leaves the files in build/release.
#
# usage: VERSION=0.5.0 IMAGES=PREFIX build.sh vecextd|pgMAJOR DEBIAN ARCH [FLAG of docker build...]
set -euo pipefail
product=$1 debian=$2 arch=$3
all_tags=()
flags=(--platform "linux/$arch" --build-arg "DEBIAN=$debian" "${@:4}")
[ -z "${GITHUB_REPOSITORY:-}" ] || flags+=(--label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY")

# Tags without a release of Debian mean bookworm, as pgvector's do.
build_image() { # NAME:TAG [FLAG...]
	local tags=("${IMAGES:?}/$1")
	[ "$debian" != bookworm ] || tags+=("$IMAGES/${1/-bookworm/}")
	docker build "${flags[@]}" "${tags[@]/#/--tag=}" "${@:2}" .
	all_tags+=("${tags[@]}")
}

start_trial() { # RUN_FLAG READY_COMMAND...
	trial=$(docker run --pull never --detach "$1" "${all_tags[0]}")
	trap 'docker logs "$trial"; docker rm --force --volumes "$trial"' EXIT
	for _ in {1..60}; do
		docker exec "$trial" "${@:2}" && return
		sleep 1
	done
	return 1
}

build_vecextd() {
	flags+=(--file cluster/packaging/Dockerfile)
	build_image "vecextd:${VERSION:?}-$debian"
	build_image "vecextd:$VERSION-$debian-unprivileged" --build-arg RUN_AS=1000:1000
	build_image "vecextd:$VERSION-$debian-root" --build-arg RUN_AS=0:0
	# As in Qdrant's quickstart, Docker makes the folder.
	start_trial "--volume=$(mktemp -d)/qdrant_storage:/qdrant/storage" vecextd-health
	docker exec "$trial" test -d /qdrant/storage/postgres
	docker exec "$trial" psql -c "SELECT '[1,2]'::vector"
}

build_postgres() { # MAJOR
	flags+=(--file cluster/packaging/postgres/Dockerfile --build-arg "PG_MAJOR=$1")
	build_image "postgres:${VERSION:?}-pg$1-$debian"
	build_image "postgres:pg$1-$debian"
	# Older servers cannot load an extension from another folder.
	(($1 < 18)) || build_image "extension:$VERSION-$1-$debian" --target cloudnative-pg
	start_trial --env=POSTGRES_PASSWORD=trial pg_isready -h 127.0.0.1
	docker exec "$trial" psql -U postgres -c "CREATE EXTENSION vector;
		CREATE TABLE t AS SELECT '[1,2]'::vector(2) v; CREATE INDEX ON t USING hnsw (v vector_l2_ops)"
}

mkdir -p build/release
case $product in
vecextd) build_vecextd ;;
pg[0-9][0-9]) build_postgres "${product#pg}" ;;
*) echo "build.sh: expected vecextd or pgMAJOR, not \"$product\"" >&2 && exit 2 ;;
esac
docker build "${flags[@]}" --target packages --output build/release .
docker save "${all_tags[@]}" | gzip >"build/release/$product-image-$VERSION-$debian-$arch.tgz"
