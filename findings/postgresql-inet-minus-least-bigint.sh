#!/bin/bash
# Subtracting a negative bigint from an IPv6 address moves it up, but for the least bigint: that moves it down by 2^63, as adding it does,
# and no error says so. One would expect the address behind that of the next greater number, or "result is out of range".
# Seen with conda-forge's postgresql 18.6 (needs micromamba):
#   next_to_least = "ff::8000:0:0:0"
#   least = "fe:ffff:ffff:ffff:8000::1"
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
SELECT 'ff::1'::inet - '-9223372036854775807'::bigint AS next_to_least
SELECT 'ff::1'::inet - '-9223372036854775808'::bigint AS least
SQL
diff - seen <<'SEEN'
next_to_least = "ff::8000:0:0:0"
least = "fe:ffff:ffff:ffff:8000::1"
SEEN
