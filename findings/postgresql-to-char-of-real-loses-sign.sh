#!/bin/bash
# to_char of a real stops reading its template where the type's six digits are used up. What stands behind the digits is then left out,
# and if that is MI, a negative number is written like a positive one. One would expect fewer decimals, and nothing else to change.
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   small = " 1234.50-"
#   large = "12345.5"
#   exact = "12345.50-"
#   small_unit = "  1234.50 kg"
#   large_unit = " 12345.5"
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
SELECT to_char(-1234.5::real, '99999.99MI') AS small
SELECT to_char(-12345.5::real, '99999.99MI') AS large
SELECT to_char(-12345.5::numeric, '99999.99MI') AS exact
SELECT to_char(1234.5::real, '99999.99 "kg"') AS small_unit
SELECT to_char(12345.5::real, '99999.99 "kg"') AS large_unit
SQL
diff - seen <<'SEEN'
small = " 1234.50-"
large = "12345.5"
exact = "12345.50-"
small_unit = "  1234.50 kg"
large_unit = " 12345.5"
SEEN
