#!/bin/bash
# PostgreSQL 18: $1 in the body of a function is another parameter in PL/pgSQL than in SQL as soon as an OUT parameter stands before an
# input. SQL counts the inputs alone, PL/pgSQL counts all parameters. So the same expression, moved from one language to the other, reads
# the result, which is still NULL, and shifts all inputs by one, without an error.
# Seen with conda-forge's postgresql 18.6 (needs micromamba), for f(OUT a int, b int, c int) called with 1 and 2:
#   sql, $1 * 100 + $2: 102
#   plpgsql, $1 * 100 + $2: null
#   plpgsql, $2 * 100 + $3: 102
set -euo pipefail
folder=$(mktemp -d)
chmod 755 "$folder"
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create -q -y -p "$folder/server" -c conda-forge postgresql=18.6 >/dev/null
bin=$folder/server/bin
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
mkdir data
[ "$(id -u)" = 0 ] && chown 65534:65534 data
"${as_user[@]}" "$bin/initdb" -D data -U postgres --no-sync --locale=C -E UTF8 --auth=trust >/dev/null
cat >ask.sql <<'SQL'
CREATE FUNCTION f_sql(OUT a int, b int, c int) LANGUAGE sql AS 'SELECT $1 * 100 + $2'
CREATE FUNCTION f_same(OUT a int, b int, c int) LANGUAGE plpgsql AS 'BEGIN a := $1 * 100 + $2; END'
CREATE FUNCTION f_moved(OUT a int, b int, c int) LANGUAGE plpgsql AS 'BEGIN a := $2 * 100 + $3; END'
SELECT 'sql, $1 * 100 + $2: ' || coalesce(f_sql(1, 2)::text, 'null') AS seen
SELECT 'plpgsql, $1 * 100 + $2: ' || coalesce(f_same(1, 2)::text, 'null') AS seen
SELECT 'plpgsql, $2 * 100 + $3: ' || coalesce(f_moved(1, 2)::text, 'null') AS seen
SQL
# Without a client: a server of one session reads statements from its input, one a line.
"${as_user[@]}" "$bin/postgres" --single -D data postgres <ask.sql 2>log | sed -n 's/.*: seen = "\(.*\)"\t(typeid.*/\1/p' | tee seen
diff - seen <<'SEEN'
sql, $1 * 100 + $2: 102
plpgsql, $1 * 100 + $2: null
plpgsql, $2 * 100 + $3: 102
SEEN
