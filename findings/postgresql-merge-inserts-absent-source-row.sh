#!/bin/bash
# MERGE with an empty source inserts a row. If a concurrent transaction deletes a target row that a WHEN NOT MATCHED BY
# SOURCE clause waits for, the WHEN NOT MATCHED BY TARGET clause runs for a source row of NULLs that does not exist.
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   rows: 1, of which NULL: 1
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
sql -c 'CREATE TABLE target (k int); CREATE TABLE source (k int); INSERT INTO target VALUES (1)'
# The deleting transaction commits once the MERGE waits for it.
sql -c 'DO $$ BEGIN
          DELETE FROM target;
          PERFORM pg_advisory_xact_lock(1);
          WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP PERFORM pg_sleep(0.05); END LOOP;
        END $$' &
sql <<'SQL' | tee seen
DO $$ BEGIN
  WHILE NOT EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory') LOOP PERFORM pg_sleep(0.05); END LOOP;
END $$;
MERGE INTO target USING source ON target.k = source.k
WHEN NOT MATCHED BY TARGET THEN INSERT VALUES (source.k)
WHEN NOT MATCHED BY SOURCE THEN DELETE;
SELECT format('rows: %s, of which NULL: %s', count(*), count(*) - count(k)) FROM target;
SQL
wait
diff - seen <<<'rows: 1, of which NULL: 1'
