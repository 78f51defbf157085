# release.yml: a tag vVERSION publishes the Debian packages, the image and the Helm chart.
# Cosign signs them with this workflow's identity, so there is no key or secret to set up.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: write
  packages: write
  id-token: write

defaults:
  run:
    shell: bash

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      REGISTRY: ${{ vars.REGISTRY }} # optional: the host of GitHub's container registry
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: sigstore/cosign-installer@v3
      - uses: azure/setup-helm@v4

      - name: Check the version
        run: |
          test/lint/check_versions
          version=${GITHUB_REF_NAME#v}
          grep -qxF "default_version = '$version'" vecext.control ||
            { echo "::error::vecext.control does not have version $version"; exit 1; }
          {
            echo "VERSION=$version"
            echo "IMAGE=${REGISTRY:+$REGISTRY/}${GITHUB_REPOSITORY,,}/vecextd"
            echo "CHARTS=$REGISTRY/${GITHUB_REPOSITORY,,}/charts"
          } >>"$GITHUB_ENV"

      - name: Build the packages and the image
        run: |
          docker build -f cluster/packaging/Dockerfile --target build -t packages .
          docker build -f cluster/packaging/Dockerfile -t "$IMAGE:$VERSION" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
          mkdir -p build/release
          docker run --rm -w /source/build/deb packages sh -c 'tar -c ./*.deb' | tar -x -C build/release
          docker save "$IMAGE:$VERSION" | gzip >"build/release/vecextd-image-$VERSION.tgz"

      - name: Try the image
        run: |
          docker run -d --name trial -p 127.0.0.1:6333:6333 "$IMAGE:$VERSION"
          trap 'docker logs trial; docker rm -fv trial' EXIT
          curl -fsS --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:6333/readyz
          curl -fsS -X PUT http://127.0.0.1:6333/collections/trial --json '{"vectors": {"size": 2, "distance": "Dot"}}'

      - name: Build the chart
        run: |
          sed -i "s|^  repository: .*|  repository: $IMAGE|" cluster/packaging/chart/values.yaml
          helm lint --strict cluster/packaging/chart
          helm package cluster/packaging/chart --destination build/release

      - name: Sign the files
        working-directory: build/release
        run: |
          sha256sum -- *.deb *.tgz >SHA256SUMS
          cosign sign-blob --yes --bundle SHA256SUMS.bundle SHA256SUMS

      - name: Push and sign the image and the chart
        if: env.REGISTRY != ''
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login "$REGISTRY" -u "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login "$REGISTRY" -u "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push "$IMAGE:$VERSION"
          cosign sign --yes "$(docker inspect --format '{{index .RepoDigests 0}}' "$IMAGE:$VERSION")"
          helm push "build/release/vecext-$VERSION.tgz" "oci://$CHARTS" 2>&1 | tee build/push.log
          cosign sign --yes "$CHARTS/vecext@$(sed -n 's/^Digest: //p' build/push.log)"

      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk -v version="$VERSION" '/^## / { shown = $2 == version; next } shown' CHANGELOG.md >build/notes.md
          gh release create "$GITHUB_REF_NAME" build/release/* --verify-tag --title "vecext $VERSION" --notes-file build/notes.md
