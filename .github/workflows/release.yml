# release.yml: a tag vVERSION publishes the Debian packages, the images, the wheels, the tarballs, the Helm chart
# and the archive for PGXN.
# Cosign signs them with this workflow's identity, so there is no key or secret to set up.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

env:
  REGISTRY: ${{ vars.REGISTRY }} # optional: the host of GitHub's container registry

jobs:
  names:
    runs-on: ubuntu-24.04
    outputs:
      version: ${{ steps.names.outputs.version }}
      images: ${{ steps.names.outputs.images }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Check the version
        id: names
        run: |
          test/lint/check_versions
          version=${GITHUB_REF_NAME#v}
          grep -qxF "default_version = '$version'" vecext.control ||
            { echo "::error::vecext.control does not have version $version"; exit 1; }
          echo "version=$version" >>"$GITHUB_OUTPUT"
          echo "images=${REGISTRY:+$REGISTRY/}${GITHUB_REPOSITORY,,}" >>"$GITHUB_OUTPUT"

  build:
    needs: names
    strategy:
      matrix:
        product: [vecextd, pg15, pg16, pg17, pg18]
        debian: [bookworm, trixie]
        arch: [amd64, arm64]
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 90
    env:
      VERSION: ${{ needs.names.outputs.version }}
      IMAGES: ${{ needs.names.outputs.images }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Build the packages and the images, and try them
        run: cluster/packaging/release/build.sh ${{ matrix.product }} ${{ matrix.debian }} ${{ matrix.arch }}
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.product }}-${{ matrix.debian }}-${{ matrix.arch }}
          path: build/release
          compression-level: 0
          retention-days: 3

  bundle:
    needs: names
    strategy:
      matrix:
        arch: [amd64, arm64]
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # Debian 12 decides the version of PostgreSQL, and the oldest glibc that will do.
      - name: Build the wheel and the tarball, and collect their libraries' sources
        run: docker run --rm --volume "$PWD:/source" --workdir /source debian:bookworm cluster/packaging/release/bundle.sh
      - name: Try them on Ubuntu
        run: |
          python3 -m venv "$RUNNER_TEMP/wheel"
          "$RUNNER_TEMP/wheel/bin/pip" install --no-index build/dist/*.whl
          "$RUNNER_TEMP/wheel/bin/python" test/e2e/wheel/first_answer.py "$RUNNER_TEMP/storage"
          mkdir "$RUNNER_TEMP/bundle"
          tar -C "$RUNNER_TEMP/bundle" --strip-components 1 -xf build/dist/*.tar.gz
          "$RUNNER_TEMP/bundle/bin/vecextd" --version
      - uses: actions/upload-artifact@v4
        with:
          name: bundle-${{ matrix.arch }}
          path: build/dist
          compression-level: 0
          retention-days: 3

  publish:
    needs: [names, build, bundle]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
      packages: write
      id-token: write
    env:
      VERSION: ${{ needs.names.outputs.version }}
      IMAGES: ${{ needs.names.outputs.images }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: sigstore/cosign-installer@v3
      - uses: azure/setup-helm@v4
      - uses: actions/download-artifact@v4
        with:
          path: build/parts

      # Where two jobs made one package, that of vecextd wins. It needs no newer PostgreSQL than Debian has.
      - name: Collect the files
        run: |
          mkdir build/release
          for part in build/parts/pg* build/parts/vecextd-* build/parts/bundle-*; do mv "$part"/* build/release; done
          git archive --prefix "vecext-$VERSION/" --output "build/release/vecext-$VERSION.zip" HEAD

      - name: Build the chart
        run: |
          sed -i "s|^  repository: .*|  repository: $IMAGES/vecextd|" cluster/packaging/chart/values.yaml
          helm lint --strict cluster/packaging/chart
          helm package cluster/packaging/chart --destination build/release

      - name: Sign the files
        working-directory: build/release
        run: |
          sha256sum -- *.deb *.tgz *.zip *.whl *.tar.gz *.tar >SHA256SUMS
          cosign sign-blob --yes --bundle SHA256SUMS.bundle SHA256SUMS

      - name: Push and sign the images and the chart
        if: env.REGISTRY != ''
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login "$REGISTRY" -u "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login "$REGISTRY" -u "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          cluster/packaging/release/push.sh
          helm push "build/release/vecext-$VERSION.tgz" "oci://$IMAGES/charts" 2>&1 | tee build/push.log
          cosign sign --yes "$IMAGES/charts/vecext@$(sed -n 's/^Digest: //p' build/push.log)"

      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk -v version="$VERSION" '/^## / { shown = $2 == version; next } shown' CHANGELOG.md >build/notes.md
          gh release create "$GITHUB_REF_NAME" build/release/* --verify-tag --title "vecext $VERSION" --notes-file build/notes.md
