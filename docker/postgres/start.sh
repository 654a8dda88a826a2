#!/usr/bin/env bash
# Starts PostgreSQL. The first start creates the database `quorate`, its owner `indexer` and the read-only user `reports`,
# and writes their random passwords to /passwords.
set -euo pipefail

if [ ! -d "$PGDATA" ]; then
    # The cluster gets its final name last, so that an interrupted first start is repeated from the beginning.
    new=$PGDATA.new
    rm -rf "$new"
    initdb --pgdata "$new" --username postgres --encoding UTF8 --locale C.UTF-8 --auth-local trust --auth-host reject \
        --no-instructions
    echo 'host quorate indexer,reports all scram-sha-256
local all all trust' >"$new/pg_hba.conf"
    for user in indexer reports; do
        od -An -N24 -tx1 /dev/urandom | tr -d ' \n' >"/passwords/$user"
    done
    postgres --single -D "$new" -c exit_on_error=on postgres >/dev/null <<SQL
CREATE USER indexer PASSWORD '$(cat /passwords/indexer)'
CREATE USER reports PASSWORD '$(cat /passwords/reports)' IN ROLE pg_read_all_data
CREATE DATABASE quorate OWNER indexer
SQL
    mv "$new" "$PGDATA"
fi
exec postgres -c listen_addresses='*' -c unix_socket_directories="$PGHOST" -c timezone=UTC "$@"
