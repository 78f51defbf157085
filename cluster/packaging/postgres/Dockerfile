# Dockerfile: the official postgres image with vecext, in the place of pgvector/pgvector (docs/containers.md).
# Build it from the repository's top:
#   docker build -f cluster/packaging/postgres/Dockerfile --build-arg PG_MAJOR=17 -t vecext:pg17 .
# The target cloudnative-pg is an extension image for CloudNativePG.

ARG PG_MAJOR=18
# The release of pgvector's tags without a suffix. Another one may sort text differently, which breaks indexes.
ARG DEBIAN=bookworm
# "finished" takes the packages of build/deb and compiles nothing. It needs BuildKit.
ARG PACKAGES=compiled

FROM postgres:$PG_MAJOR-$DEBIAN AS build
ENV PG_CONFIG=/usr/lib/postgresql/$PG_MAJOR/bin/pg_config
WORKDIR /source
COPY .ci .ci
RUN .ci/deps.sh packages-extension.txt packages-deb.txt && rm -rf /var/lib/apt/lists/*
COPY . .
RUN make && cluster/packaging/build.sh extension

FROM build AS compiled

# The first file is here because the builder before BuildKit runs unused stages, and refuses an empty COPY.
FROM scratch AS finished
COPY vecext.control build/deb/*.deb /source/build/deb/

FROM $PACKAGES AS chosen

FROM scratch AS packages
ARG PG_MAJOR
COPY --from=chosen /source/build/deb/postgresql-$PG_MAJOR-vecext_*.deb /source/build/deb/postgresql-$PG_MAJOR-vecext-alias_*.deb /

FROM postgres:$PG_MAJOR-$DEBIAN AS installed
COPY --from=packages / /packages/
# A slim image would drop the licenses of the libraries inside the extension.
RUN echo 'path-include /usr/share/doc/*/copyright.*' >/etc/dpkg/dpkg.cfg.d/vecext \
	&& apt-get update \
	&& apt-get install -y --no-install-recommends /packages/*.deb \
	&& rm -rf /var/lib/apt/lists/* /packages

FROM installed AS extension-files
COPY --from=packages / /packages/
COPY cluster/packaging/postgres/extension_files.sh /packages/
RUN PG_CONFIG="/usr/lib/postgresql/$PG_MAJOR/bin/pg_config" /packages/extension_files.sh /extension /packages

FROM scratch AS cloudnative-pg
COPY --from=extension-files /extension /
USER 65532:65532

FROM installed
COPY cluster/packaging/postgres/vecext-entrypoint /usr/local/bin/
ENTRYPOINT ["vecext-entrypoint"]
CMD ["postgres"]
