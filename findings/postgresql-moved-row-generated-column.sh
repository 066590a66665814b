#!/bin/bash
# When an UPDATE moves a row to another partition, PostgreSQL 15 recomputes a stored generated column only if the same
# statement does not also update a row of the destination. PostgreSQL 18 always recomputes it. The difference shows
# after the column's function has been replaced.
# Seen with conda-forge's postgresql 15.18 and 18.6 (needs micromamba):
#   15.18: moved alone 101, moved with another update 12
#   18.6: moved alone 101, moved with another update 102
set -euo pipefail
folder=$(mktemp -d)
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
mkdir -m 777 own
for version in 15.18 18.6; do
    micromamba create -q -y -p "$folder/$version" -c conda-forge "postgresql=$version" >/dev/null
    "${as_user[@]}" "$version/bin/initdb" -D "own/$version" --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
    "${as_user[@]}" "$version/bin/postgres" --single -D "own/$version" -c log_checkpoints=off postgres <<'SQL' |
CREATE FUNCTION rate(int) RETURNS int IMMUTABLE RETURN $1 + 10
CREATE TABLE item (id int, state text, price int GENERATED ALWAYS AS (rate(id)) STORED) PARTITION BY LIST (state)
CREATE TABLE waiting PARTITION OF item FOR VALUES IN ('open')
CREATE TABLE closed PARTITION OF item FOR VALUES IN ('done')
INSERT INTO item VALUES (1, 'open'), (2, 'open'), (3, 'done')
CREATE OR REPLACE FUNCTION rate(int) RETURNS int IMMUTABLE RETURN $1 + 100
UPDATE item SET state = 'done' WHERE id = 1 AND state = 'open'
UPDATE item SET state = 'done' WHERE id > 1
SELECT format('moved alone %s, moved with another update %s', VARIADIC array_agg(price ORDER BY id)) FROM item
SQL
        sed -n "s/.* = \"\(.*\)\".*/$version: \1/p"
done | tee seen
diff - seen <<'SEEN'
15.18: moved alone 101, moved with another update 12
18.6: moved alone 101, moved with another update 102
SEEN
