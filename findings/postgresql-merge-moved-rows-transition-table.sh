#!/bin/bash
# A statement trigger AFTER UPDATE on a partitioned table finds in its NEW TABLE the rows that an UPDATE has moved to another partition,
# but not those that the UPDATE action of a MERGE has moved: it fires, and sees only rows that stayed. One would think that an audit
# trigger sees the same of both.
# Seen with conda-forge's postgresql 18.6 (needs micromamba), and with Debian's 15.18:
#   by_update = "1,2"
#   by_merge = "1"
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
CREATE TABLE t (id int, place int) PARTITION BY LIST (place)
CREATE TABLE t1 PARTITION OF t FOR VALUES IN (1)
CREATE TABLE t2 PARTITION OF t FOR VALUES IN (2)
CREATE TABLE audit (id int)
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO audit SELECT id FROM fresh; RETURN NULL; END'
CREATE TRIGGER notes AFTER UPDATE ON t REFERENCING NEW TABLE fresh EXECUTE FUNCTION note()
INSERT INTO t VALUES (1, 1), (2, 1)
BEGIN
UPDATE t SET place = id
SELECT string_agg(id::text, ',' ORDER BY id) AS by_update FROM audit
ROLLBACK
MERGE INTO t USING (SELECT) s ON true WHEN MATCHED THEN UPDATE SET place = id
SELECT string_agg(id::text, ',' ORDER BY id) AS by_merge FROM audit
SQL
diff - seen <<'SEEN'
by_update = "1,2"
by_merge = "1"
SEEN
