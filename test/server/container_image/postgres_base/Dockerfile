# Dockerfile: stands in for the official postgres image. It has that image's user, paths and variables,
# but Debian's own PostgreSQL.
ARG DEBIAN=bookworm
FROM debian:$DEBIAN-slim
ARG MAJOR=15
ENV PG_MAJOR=$MAJOR PGDATA=/var/lib/postgresql/data PATH=$PATH:/usr/lib/postgresql/$MAJOR/bin LANG=C.UTF-8
RUN useradd --system --user-group --uid 999 --home-dir /var/lib/postgresql postgres \
	&& mkdir -p /etc/postgresql-common/createcluster.d /docker-entrypoint-initdb.d \
	&& echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/image.conf \
	&& apt-get update \
	&& apt-get install -y --no-install-recommends "postgresql-$PG_MAJOR" gosu libnss-wrapper \
	&& rm -rf /var/lib/apt/lists/* \
	&& install -d -o postgres -g postgres -m 1777 "$PGDATA" /var/run/postgresql
COPY docker-entrypoint.sh /usr/local/bin/
VOLUME /var/lib/postgresql/data
STOPSIGNAL SIGINT
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["postgres"]
