# Debian's PostgreSQL, with a database for `quorate index`.
FROM debian:bookworm-slim
# The package must not create its default cluster, because start.sh creates one in the volume.
RUN apt-get update && apt-get install -y --no-install-recommends postgresql-common \
    && echo 'create_main_cluster = false' >>/etc/postgresql-common/createcluster.conf \
    && apt-get install -y --no-install-recommends postgresql-15 && rm -rf /var/lib/apt/lists/* \
    && install -d -o postgres -g postgres /database /passwords
COPY start.sh /usr/local/bin/
USER postgres
ENV PATH=/usr/lib/postgresql/15/bin:$PATH PGDATA=/database/data PGHOST=/database PGDATABASE=quorate PGUSER=reports
EXPOSE 5432
# SIGINT is PostgreSQL's fast shutdown. After SIGTERM, it would wait for the indexer to disconnect.
STOPSIGNAL SIGINT
HEALTHCHECK --interval=5s --timeout=5s --start-period=60s CMD ["pg_isready", "--quiet"]
ENTRYPOINT ["start.sh"]
