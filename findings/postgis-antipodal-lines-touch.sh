#!/bin/bash
# ST_Distance of two geography lines is 0 if one crosses the antipode of the other, although they are 19,000 km apart.
# With shorter edges, the same lines get their distance.
# Seen with conda-forge's postgis 3.3.2 (needs micromamba):
#   0|19
set -euo pipefail
folder=$(mktemp -d)
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
trap '"${as_user[@]}" server/bin/pg_ctl -D own/data -m immediate stop >/dev/null 2>&1 || true; rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
micromamba create -q -y -p "$folder/server" -c conda-forge postgresql=15 postgis=3.3.2 >/dev/null
mkdir -m 777 own
"${as_user[@]}" server/bin/initdb -D own/data -U postgres --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
"${as_user[@]}" server/bin/pg_ctl -D own/data -o "-k $folder/own -c listen_addresses=" -l own/log -w start >/dev/null
server/bin/psql -XqAt -v ON_ERROR_STOP=1 -h "$folder/own" -U postgres <<'SQL' | tee seen
CREATE EXTENSION postgis;
SELECT ST_Distance(a, b), round(ST_Distance(ST_Segmentize(a, 1000), ST_Segmentize(b, 1000)) / 1e6)
FROM ST_GeogFromText('LINESTRING(-6.41 -7.68, -2.39 -5.76, -3.23 -2.74)') a,
     ST_GeogFromText('LINESTRING(-176.93 8.44, 176.21 12.28, 173.59 7.68, 178.49 3.97)') b;
SQL
diff - seen <<'SEEN'
0|19
SEEN
