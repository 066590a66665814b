#!/bin/bash
# A comparison of two text constants is valid in a default and in a CHECK constraint, where it gets the default
# collation. As the expression of a generated column it fails with 42P22, "could not determine which collation to use".
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   default: 00000
#   check: 00000
#   generated from a column: 00000
#   generated from constants: 42P22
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
server/bin/psql -XqAt -h "$folder/own" -U postgres <<'SQL' 2>/dev/null | tee seen
CREATE TABLE with_default (b bool DEFAULT 'a' < 'b');
\echo default: :SQLSTATE
CREATE TABLE with_check (b bool CHECK ('a' < 'b'));
\echo check: :SQLSTATE
CREATE TABLE of_column (t text, b bool GENERATED ALWAYS AS (t < 'b') STORED);
\echo generated from a column: :SQLSTATE
CREATE TABLE of_constants (b bool GENERATED ALWAYS AS ('a' < 'b') STORED);
\echo generated from constants: :SQLSTATE
SQL
diff - seen <<'SEEN'
default: 00000
check: 00000
generated from a column: 00000
generated from constants: 42P22
SEEN
