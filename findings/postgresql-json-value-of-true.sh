#!/bin/bash
# JSON_VALUE and a text column of JSON_TABLE give JSON's true as 't', where #>> gives 'true'. So does a domain over text, until it has a
# constraint: then the answer is 'true'. One would think that JSON_VALUE can replace ->>, and that a CHECK changes no value.
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   18.6 operator = "true"
#   18.6 value = "t"
#   18.6 cell = "t"
#   18.6 plain_domain = "t"
#   18.6 checked_domain = "true"
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
for version in 18.6; do
    micromamba create -q -y -p "$folder/$version" -c conda-forge "postgresql=$version" >/dev/null
    mkdir -m 777 "of$version"
    "${as_user[@]}" "$version/bin/initdb" -D "of$version/data" --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
    "${as_user[@]}" "$version/bin/postgres" --single -D "of$version/data" -c log_checkpoints=off postgres <<'SQL' | sed -n "s/.* [0-9]: \(.* = \".*\"\).*/$version \1/p"
CREATE DOMAIN word AS text
SELECT jsonb 'true' #>> '{}' AS operator, JSON_VALUE('true', '$') AS value, cell FROM JSON_TABLE('true', '$' COLUMNS (cell text PATH '$'))
SELECT JSON_VALUE('true', '$' RETURNING word) AS plain_domain
ALTER DOMAIN word ADD CHECK (VALUE <> '')
SELECT JSON_VALUE('true', '$' RETURNING word) AS checked_domain
SQL
done | tee seen
diff - seen <<'SEEN'
18.6 operator = "true"
18.6 value = "t"
18.6 cell = "t"
18.6 plain_domain = "t"
18.6 checked_domain = "true"
SEEN
