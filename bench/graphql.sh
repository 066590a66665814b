#!/usr/bin/env bash
# Measures nested GraphQL queries beside PostGraphile on PostgreSQL. It installs PostGraphile with npm, unless
# POSTGRAPHILE names its executable.
#   bench/graphql.sh BINARY [--short]
set -euo pipefail
binary=$1 here=$(dirname "$(realpath "$0")")
work=$(mktemp -d /tmp/aerolith-graphql.XXXXXX)
api_port=$((20000 + RANDOM % 10000))
our_options=(--api-port "$api_port" --api-schemas public)
. "$here/servers.sh"

if [[ -z ${POSTGRAPHILE:-} ]]; then
    npm install --prefix "$work" --ignore-scripts --no-audit --no-fund --loglevel=error postgraphile@4.14.1 > /dev/null
    POSTGRAPHILE=$work/node_modules/.bin/postgraphile
fi
for server in ours pg; do
    sql $server <<'TEXT'
CREATE TABLE author (id int PRIMARY KEY, name text);
CREATE TABLE book (id int PRIMARY KEY, author_id int REFERENCES author, title text);
CREATE TABLE review (id int PRIMARY KEY, book_id int REFERENCES book, stars int, body text);
INSERT INTO author SELECT n, 'author ' || n FROM generate_series(0, 999) n;
INSERT INTO book SELECT n, n % 1000, 'title ' || n FROM generate_series(0, 9999) n;
INSERT INTO review SELECT n, n % 10000, n % 5, md5(n::text) FROM generate_series(0, 39999) n;
CREATE INDEX ON book (author_id, id);
CREATE INDEX ON review (book_id, id);
CREATE ROLE reader LOGIN PASSWORD 'reader';
GRANT SELECT ON author, book, review TO reader;
VACUUM ANALYZE;
TEXT
done
PGHOST=${host[pg]} PGPORT=${port[pg]} PGUSER=reader PGDATABASE=postgres node "$here/graphql.mjs" \
    "$api_port" "$our_pid" "$POSTGRAPHILE" "$(free_port)" "$(head -n 1 "$work/pg/data/postmaster.pid")" "${2:-}"
