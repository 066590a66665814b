#!/bin/bash
# ST_MaxDistance returns NULL for a line that lies inside a polygon, and ST_DFullyWithin is then false for any distance.
# Version 3.6.3 returns the distance. Seen with conda-forge's postgis 3.3.2 (needs micromamba):
#   |f|8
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
SELECT ST_MaxDistance(square, line), ST_DFullyWithin(square, line, 100), round(ST_MaxDistance(square, ST_StartPoint(line)))
FROM ST_GeomFromText('POLYGON((0 0, 10 0, 10 10, 0 10, 0 0))') square, ST_GeomFromText('LINESTRING(4 4, 5 5)') line;
SQL
diff - seen <<'SEEN'
|f|8
SEEN
