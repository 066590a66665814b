#!/bin/bash
# Privileges are expected to add up, but a GRANT can make a statement fail. A member of pg_write_all_data can run an
# upsert, which needs INSERT and UPDATE. After the role is also granted INSERT on the table, the upsert fails with 42501.
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   before the grant: 00000
#   after the grant: 42501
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
CREATE TABLE counters (id int PRIMARY KEY, n int);
CREATE ROLE writer IN ROLE pg_write_all_data;
GRANT SELECT ON counters TO writer;
SET ROLE writer;
INSERT INTO counters VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET n = 2;
\echo before the grant: :SQLSTATE
RESET ROLE;
GRANT INSERT ON counters TO writer;
SET ROLE writer;
INSERT INTO counters VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET n = 2;
\echo after the grant: :SQLSTATE
SQL
diff - seen <<'SEEN'
before the grant: 00000
after the grant: 42501
SEEN
