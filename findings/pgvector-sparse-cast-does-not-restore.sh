#!/bin/bash
# pgvector casts a long array to a sparsevec with more non-zero elements than the type's text input accepts. The value is
# stored and dumped without a warning, and the restore then loads no row of the table.
# Seen with conda-forge's pgvector 0.8.1 and postgresql 18.6 (needs micromamba):
#   stored rows: 1
#   ERROR:  sparsevec cannot have more than 16000 non-zero elements
#   restored rows: 0
set -euo pipefail
folder=$(mktemp -d)
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
trap '"${as_user[@]}" server/bin/pg_ctl -D own/data -m immediate stop >/dev/null 2>&1 || true; rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
micromamba create -q -y -p "$folder/server" -c conda-forge postgresql=18.6 pgvector=0.8.1 >/dev/null
mkdir -m 777 own
"${as_user[@]}" server/bin/initdb -D own/data -U postgres --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
"${as_user[@]}" server/bin/pg_ctl -D own/data -o "-k $folder/own -c listen_addresses=" -l own/log -w start >/dev/null
sql() { server/bin/psql -XqAt -v ON_ERROR_STOP=1 -h "$folder/own" -U postgres "$@"; }
sql <<'SQL'
CREATE EXTENSION vector;
CREATE TABLE weights (terms sparsevec(30000));
INSERT INTO weights SELECT array_agg(n % 3) FROM generate_series(1, 30000) n;
CREATE DATABASE restored;
SQL
server/bin/pg_dump -h "$folder/own" -U postgres -f dump.sql postgres
{
    sql -c "SELECT 'stored rows: ' || count(*) FROM weights"
    sql -d restored -v ON_ERROR_STOP=0 -v VERBOSITY=terse -o /dev/null <dump.sql 2>&1
    sql -d restored -c "SELECT 'restored rows: ' || count(*) FROM weights"
} | tee seen
diff - seen <<'SEEN'
stored rows: 1
ERROR:  sparsevec cannot have more than 16000 non-zero elements
restored rows: 0
SEEN
