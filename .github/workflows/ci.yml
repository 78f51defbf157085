# ci.yml: runs .ci/run and the sanitizers for each change, and one part of the long suites each night.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      part:
        description: The part of the long suites to run
        default: "0"

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # Tests make network namespaces, small disks and chroots.
      options: --init --privileged --shm-size=2g
    steps:
      - run: apt-get -q update && apt-get -q -y --no-install-recommends install bzip2 ca-certificates curl default-jdk-headless git make maven systemd zstd
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests build released commits
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"

      # Debian 12 lacks these tools, or has versions that are too old for Qdrant's clients.
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - uses: dtolnay/rust-toolchain@stable
      - uses: mamba-org/setup-micromamba@v2

      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/vecext-tests
          key: tests-${{ github.sha }}
          restore-keys: tests-

      - if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: .ci/run
      - if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        env:
          PART: ${{ inputs.part }}
        run: make check-long PART="${PART:-$(($(date +%s) / 86400))}"

      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: build/check/*.log

  # Their build takes too long for .ci/run, so it gets a machine of its own.
  sanitizers:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:12
      options: --init --cap-add=SYS_PTRACE # LeakSanitizer traces its own process
    steps:
      - run: apt-get -q update && apt-get -q -y --no-install-recommends install ca-certificates git make
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - run: make check SUITES="sanitize fuzz"

  # These jobs follow docs/install.md. They are untested, so a failure does not fail the workflow yet.
  ubuntu:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    continue-on-error: true
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: make quickstart stop

  fedora:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    continue-on-error: true
    container: fedora:latest
    steps:
      - run: >
          dnf -y install make gcc-c++ cmake python3 redhat-rpm-config postgresql-server-devel xsimd-devel libicu-devel
          libstemmer-devel libcurl-devel postgresql-server diffutils findutils git util-linux
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: make && make install
      - run: |
          runuser -u postgres -- initdb -E UTF8 -A trust /tmp/data
          runuser -u postgres -- pg_ctl -D /tmp/data -l /tmp/data/log start
          PGUSER=postgres make installcheck

  macos:
    runs-on: macos-15
    timeout-minutes: 30
    continue-on-error: true
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: |
          brew install cmake postgresql@17 xsimd icu4c libomp snowball
          echo "CMAKE_PREFIX_PATH=$(brew --prefix icu4c):$(brew --prefix libomp):$(brew --prefix)" >>"$GITHUB_ENV"
          echo "$(brew --prefix postgresql@17)/bin" >>"$GITHUB_PATH"
      - run: make && make install install-alias
      - run: |
          initdb -E UTF8 -A trust "$RUNNER_TEMP/data"
          pg_ctl -D "$RUNNER_TEMP/data" -l "$RUNNER_TEMP/log" start
          make installcheck
