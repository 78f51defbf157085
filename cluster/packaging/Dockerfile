# Dockerfile: vecextd with a PostgreSQL that has vecext. Build it from the repository's
# top: docker build -f cluster/packaging/Dockerfile -t vecextd .
# The first stage makes the Debian packages, the second installs them.

FROM debian:12-slim AS build
WORKDIR /source
COPY .ci/deps.sh .ci/packages-build.txt .ci/packages-deb.txt .ci/
RUN .ci/deps.sh packages-build.txt packages-deb.txt && rm -rf /var/lib/apt/lists/*
COPY . .
RUN make deb

FROM debian:12-slim
COPY --from=build /source/build/deb/*.deb /packages/
# Without a server of its own: vecextd makes one below its storage. etcd comes last, so that
# its user does not take the id that vecextd's files have in existing volumes.
RUN apt-get update \
	&& apt-get install -y --no-install-recommends postgresql-common \
	&& echo 'create_main_cluster = false' >>/etc/postgresql-common/createcluster.conf \
	&& rm -f /packages/*-alias_*.deb \
	&& apt-get install -y --no-install-recommends /packages/*.deb \
	&& apt-get install -y --no-install-recommends etcd-server \
	&& rm -rf /var/lib/apt/lists/* /packages \
	&& install -d -o vecextd -g vecextd -m 750 /var/lib/vecextd/storage
USER vecextd
WORKDIR /var/lib/vecextd
ENV QDRANT__SERVICE__HOST=0.0.0.0
VOLUME /var/lib/vecextd/storage
EXPOSE 6333 6334 6335
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s \
	CMD ["python3", "-c", "import urllib.request; urllib.request.urlopen('http://127.0.0.1:6333/readyz', timeout=4)"]
ENTRYPOINT ["/usr/bin/vecextd", "--config-path", "/etc/vecextd/config.yaml"]
