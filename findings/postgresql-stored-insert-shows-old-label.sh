#!/bin/bash
# A SQL-standard function body stores an enum literal as the label's OID, so its printed definition follows
# ALTER TYPE ... RENAME VALUE. The literal in the select list of INSERT ... SELECT is the exception: the statement runs
# with the renamed label, but its definition still shows the old one.
# Seen with conda-forge's postgresql 18.6 (needs micromamba), and with Debian's 15.20:
#   by_values = "VALUES ('new'::mood)"
#   by_select = "SELECT 'old'"
#   inserted = "new"
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
micromamba create -q -y -p "$folder/server" -c conda-forge postgresql=18.6 >/dev/null
mkdir -m 777 own
"${as_user[@]}" server/bin/initdb -D own/data --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
"${as_user[@]}" server/bin/postgres --single -D own/data postgres 2>log <<'SQL' | sed -n 's/.* [0-9]: \(.* = ".*"\).*/\1/p' | tee seen
CREATE TYPE mood AS ENUM ('old')
CREATE TABLE t (m mood)
CREATE FUNCTION by_values() RETURNS void BEGIN ATOMIC INSERT INTO t VALUES ('old'); END
CREATE FUNCTION by_select() RETURNS void BEGIN ATOMIC INSERT INTO t SELECT 'old'; END
ALTER TYPE mood RENAME VALUE 'old' TO 'new'
SELECT substring(pg_get_function_sqlbody('by_values'::regproc) FROM 'VALUES [^;]*') AS by_values
SELECT substring(pg_get_function_sqlbody('by_select'::regproc) FROM 'SELECT ''\w*''') AS by_select
DO 'BEGIN PERFORM by_select(); END'
SELECT m::text AS inserted FROM t
SQL
diff - seen <<'SEEN'
by_values = "VALUES ('new'::mood)"
by_select = "SELECT 'old'"
inserted = "new"
SEEN
