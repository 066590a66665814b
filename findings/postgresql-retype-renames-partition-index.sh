#!/bin/bash
# ALTER COLUMN ... TYPE on a partitioned table replaces the explicit name of a partition's index with a generated one,
# even if the type stays the same. The index of the partitioned table itself keeps its name.
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   before: by_label, rest_by_label
#   after: by_label, rest_label_idx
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
sql <<'SQL' | tee seen
CREATE TABLE item (id int, label text) PARTITION BY RANGE (id);
CREATE TABLE rest PARTITION OF item DEFAULT;
CREATE INDEX rest_by_label ON rest (label);
CREATE INDEX by_label ON item (label);
CREATE VIEW listed AS SELECT string_agg(indexname, ', ' ORDER BY indexname) AS names FROM pg_indexes WHERE schemaname = 'public';
SELECT 'before: ' || names FROM listed;
ALTER TABLE item ALTER label TYPE text;
SELECT 'after: ' || names FROM listed;
SQL
diff - seen <<'SEEN'
before: by_label, rest_by_label
after: by_label, rest_label_idx
SEEN
