#!/bin/bash
# pg_dump can restore a view with two columns exchanged, and reports no error. If a view renames one column of a table
# with an alias list, the dump lists aliases for all columns by position. A child table whose parent gained a column
# later is restored with another column order, so the aliases then name other columns.
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   before: own=7 inherited=text
#   after: own=text inherited=7
set -euo pipefail
folder=$(mktemp -d)
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
trap '"${as_user[@]}" server/bin/pg_ctl -D own/data -m immediate stop >/dev/null 2>&1 || true; rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
micromamba create -q -y -p "$folder/server" -c conda-forge postgresql=18.6 >/dev/null
mkdir -m 777 own
"${as_user[@]}" server/bin/initdb -D own/data -U postgres --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
"${as_user[@]}" server/bin/pg_ctl -D own/data -o "-k $folder/own -c listen_addresses=" -l own/log -w start >/dev/null
sql() { server/bin/psql -XqAt -v ON_ERROR_STOP=1 -h "$folder/own" -U postgres "$@"; }
sql <<'SQL'
CREATE TABLE parent (id int);
CREATE TABLE child (own int) INHERITS (parent);
ALTER TABLE parent ADD inherited text;
INSERT INTO child (id, own, inherited) VALUES (1, 7, 'text');
CREATE VIEW renamed AS SELECT * FROM child c (key);
CREATE DATABASE restored;
SQL
server/bin/pg_dump -h "$folder/own" -U postgres postgres | sql -d restored -o /dev/null
{
    sql -c "SELECT format('before: own=%s inherited=%s', own, inherited) FROM renamed"
    sql -d restored -c "SELECT format('after: own=%s inherited=%s', own, inherited) FROM renamed"
} | tee seen
diff - seen <<'SEEN'
before: own=7 inherited=text
after: own=text inherited=7
SEEN
