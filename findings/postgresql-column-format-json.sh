#!/bin/bash
# PostgreSQL 16 and later: a table whose json column is called format can't come back from a dump. FORMAT before JSON has become one token
# (SQL/JSON's FORMAT JSON), yet format is still listed as a plain word, so neither pg_dump nor quote_ident puts it in quotes: what they
# write is a syntax error. A jsonb column of that name is fine.
# One would think that quote_ident makes any name safe, and that a word which needs no quotes needs none before any type.
# CREATE TABLE t ("format" json) works by hand; so does renaming the column, or making it jsonb, before the dump.
# Seen with conda-forge's postgresql 15.18 (dumped) and 18.6 (restored); needs micromamba:
#   from 15:     format json
#   18 reads it: ERROR:  syntax error at or near "format"
#   18, quote_ident: format
#   18, jsonb: CREATE TABLE
set -euo pipefail
folder=$(mktemp -d)
chmod 755 "$folder"
stop() {
    for version in 15 18; do
        [ -f "$folder/data$version/postmaster.pid" ] && kill "$(head -1 "$folder/data$version/postmaster.pid")"
        while [ -f "$folder/data$version/postmaster.pid" ]; do sleep 0.1; done
    done
    rm -rf "$folder"
}
trap stop EXIT
cd "$folder"
client=$folder/server15/bin

as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
start() {  # MAJOR VERSION: answers on a socket in the folder alone
    micromamba create -q -y -p "$folder/server$1" -c conda-forge "postgresql=$2" >/dev/null
    local bin=$folder/server$1/bin
    mkdir "data$1"
    [ "$(id -u)" = 0 ] && chown 65534:65534 "data$1"
    "${as_user[@]}" "$bin/initdb" -D "data$1" -U postgres --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
    "${as_user[@]}" "$bin/pg_ctl" -D "data$1" -w -l "data$1/log" -o "-c listen_addresses= -k $folder/data$1" start >/dev/null
}
start 15 15.18
start 18 18.6
ask() {  # MAJOR SQL
    "$client/psql" -XAt -h "$folder/data$1" -U postgres -c "$2" 2>&1 | head -1
}

ask 15 'CREATE TABLE drawing (id int, format json)' >/dev/null
"$client/pg_dump" -h "$folder/data15" -U postgres -t drawing postgres >dump.sql
{
    echo "from 15: $(grep ' format json' dump.sql)"
    echo "18 reads it: $("$client/psql" -Xq -h "$folder/data18" -U postgres <dump.sql 2>&1 | grep -m 1 -o 'ERROR.*')"
    echo "18, quote_ident: $(ask 18 "SELECT quote_ident('format')")"
    echo "18, jsonb: $(ask 18 'CREATE TABLE drawing (id int, format jsonb)')"
} | tee seen
diff - seen <<'SEEN'
from 15:     format json
18 reads it: ERROR:  syntax error at or near "format"
18, quote_ident: format
18, jsonb: CREATE TABLE
SEEN
