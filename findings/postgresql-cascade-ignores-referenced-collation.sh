#!/bin/bash
# A foreign key to a column with a case-insensitive collation accepts 'ANN' as a reference to 'Ann'. If the referencing
# column has another collation, ON UPDATE CASCADE misses that row and leaves it without a referenced row, although
# ON DELETE CASCADE finds it.
# Seen with conda-forge's postgresql 17.4 (needs micromamba):
#   after the update: ANN
#   after the delete: 0 rows
set -euo pipefail
folder=$(mktemp -d)
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
trap '"${as_user[@]}" server/bin/pg_ctl -D own/data -m immediate stop >/dev/null 2>&1 || true; rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
micromamba create -q -y -p "$folder/server" -c conda-forge postgresql=17.4 >/dev/null
mkdir -m 777 own
"${as_user[@]}" server/bin/initdb -D own/data -U postgres --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
"${as_user[@]}" server/bin/pg_ctl -D own/data -o "-k $folder/own -c listen_addresses=" -l own/log -w start >/dev/null
server/bin/psql -XqAt -h "$folder/own" -U postgres <<'SQL' 2>/dev/null | tee seen
CREATE COLLATION ci (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
CREATE TABLE account (name text COLLATE ci PRIMARY KEY);
CREATE TABLE post (author text REFERENCES account ON UPDATE CASCADE ON DELETE CASCADE);
INSERT INTO account VALUES ('Ann'), ('Bob');
INSERT INTO post VALUES ('ANN'), ('BOB');
UPDATE account SET name = 'Eve' WHERE name = 'Ann';
SELECT 'after the update: ' || author FROM post WHERE author <> 'BOB';
DELETE FROM account WHERE name = 'Bob';
SELECT 'after the delete: ' || count(*) || ' rows' FROM post WHERE author = 'BOB';
SQL
diff - seen <<'SEEN'
after the update: ANN
after the delete: 0 rows
SEEN
