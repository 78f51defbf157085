#!/usr/bin/env bash
# push.sh: pushes the images that build.sh left in build/release. Each tag gets both architectures and a signature.
set -euo pipefail
for archive in build/release/*-image-*-amd64.tgz; do
	for arch in amd64 arm64; do
		tags=$(docker load --input "${archive%amd64.tgz}$arch.tgz" | sed -n 's/^Loaded image: //p' | grep .)
		for tag in $tags; do
			docker tag "$tag" "$tag-$arch"
			docker push "$tag-$arch"
			docker rmi "$tag" "$tag-$arch" # a runner's disk does not hold them all
		done
	done
	for tag in $tags; do
		docker buildx imagetools create --tag "$tag" "$tag-amd64" "$tag-arm64"
		digest=$(docker buildx imagetools inspect "$tag" --format '{{json .Manifest}}' | jq -r .digest)
		cosign sign --yes "${tag%:*}@$digest"
	done
done
