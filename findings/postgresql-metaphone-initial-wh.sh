#!/bin/bash
# Metaphone reduces an initial WH to W, so "whale" and "wail" should have the same code. PostgreSQL's fuzzystrmatch
# keeps the H instead, and "whale" matches "hail".
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   whale = "HL"
#   wail = "WL"
#   hail = "HL"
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
CREATE EXTENSION fuzzystrmatch
SELECT metaphone('whale', 9) AS whale, metaphone('wail', 9) AS wail, metaphone('hail', 9) AS hail
SQL
diff - seen <<'SEEN'
whale = "HL"
wail = "WL"
hail = "HL"
SEEN
