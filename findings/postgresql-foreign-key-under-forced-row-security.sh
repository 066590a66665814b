#!/bin/bash
# The manual says that referential integrity checks always bypass row security. The check of an INSERT does. But if the
# owner of a table with FORCE ROW LEVEL SECURITY validates a foreign key to it, PostgreSQL sees only the rows that the
# policies show, and rejects valid data with 23503. A superuser can validate the same constraint.
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   insert by the owner: 00000
#   validation by the owner: 23503
#   validation by a superuser: 00000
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
CREATE ROLE app;
GRANT CREATE ON SCHEMA public TO app;
SET ROLE app;
CREATE TABLE parent (id int PRIMARY KEY);
INSERT INTO parent VALUES (1);
ALTER TABLE parent ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE TABLE child (parent int);
ALTER TABLE child ADD CONSTRAINT k FOREIGN KEY (parent) REFERENCES parent NOT VALID;
INSERT INTO child VALUES (1);
\echo insert by the owner: :SQLSTATE
ALTER TABLE child VALIDATE CONSTRAINT k;
\echo validation by the owner: :SQLSTATE
RESET ROLE;
ALTER TABLE child VALIDATE CONSTRAINT k;
\echo validation by a superuser: :SQLSTATE
SQL
diff - seen <<'SEEN'
insert by the owner: 00000
validation by the owner: 23503
validation by a superuser: 00000
SEEN
