# Dockerfile: vecextd with its PostgreSQL, in the place of qdrant/qdrant (docs/containers.md).
# Build it from the repository's top: docker build -f cluster/packaging/Dockerfile -t vecextd .

# bookworm has PostgreSQL 15, and trixie has 17.
ARG DEBIAN=bookworm
# "finished" takes the packages of build/deb and compiles nothing. It needs BuildKit.
ARG PACKAGES=compiled
# The image starts from nothing. Name an image without files to inherit its variables and labels.
ARG EMPTY=scratch

FROM debian:$DEBIAN-slim AS build
WORKDIR /source
COPY .ci .ci
RUN .ci/deps.sh packages-build.txt packages-deb.txt && rm -rf /var/lib/apt/lists/*
COPY . .
RUN make deb

FROM build AS compiled

# The first file is here because the builder before BuildKit runs unused stages, and refuses an empty COPY.
FROM scratch AS finished
COPY vecext.control build/deb/*.deb /source/build/deb/

FROM $PACKAGES AS chosen

FROM scratch AS packages
COPY --from=chosen /source/build/deb/*.deb /

# Every image opens and upgrades the volumes of PostgreSQL 15, so it needs the extension for that version too.
FROM debian:bookworm-slim AS pg15-for-trixie
WORKDIR /source
COPY .ci .ci
RUN .ci/deps.sh packages-extension.txt packages-deb.txt && rm -rf /var/lib/apt/lists/*
COPY . .
RUN make && cluster/packaging/build.sh extension

FROM build AS pg15-for-bookworm
FROM pg15-for-$DEBIAN AS pg15-compiled
FROM finished AS pg15-finished
FROM pg15-$PACKAGES AS pg15

FROM debian:$DEBIAN-slim AS installed
COPY --from=packages / /packages/
COPY --from=pg15 /source/build/deb/postgresql-15-vecext_*.deb /packages/
COPY cluster/packaging/image/install.sh /packages/
RUN /packages/install.sh && rm -rf /packages
COPY cluster/packaging/image/vecextd-* /usr/local/bin/

# One layer, so that the image carries no file that a later step has removed or replaced.
FROM $EMPTY
COPY --from=installed / /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
# The user vecextd. Qdrant's image runs as 0:0, so its volumes need that. Its unprivileged one has 1000:1000.
ARG RUN_AS=101:103
USER $RUN_AS
WORKDIR /qdrant
# Only for containers without /qdrant/storage. Compose passes an anonymous volume on while the image declares it.
VOLUME /var/lib/vecextd/storage
EXPOSE 6333 6334 6335
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=10s --start-period=60s CMD ["vecextd-health"]
ENTRYPOINT ["vecextd-entrypoint"]
