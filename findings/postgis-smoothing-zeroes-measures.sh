#!/bin/bash
# ST_ChaikinSmoothing sets the measures of its new vertices to 0 if the line has M but no Z. With Z, it interpolates them.
# Seen with conda-forge's postgis 3.6.3, geos 3.14.1 and proj 9.8.1 (needs micromamba):
#   LINESTRING M (0 0 10,3 3 0,5 3 0,8 0 30)|LINESTRING M (0 0 10,3 3 17.5,5 3 22.5,8 0 30)
set -euo pipefail
folder=$(mktemp -d)
as_user=()  # the server refuses to run as root
[ "$(id -u)" = 0 ] && as_user=(setpriv --reuid=65534 --regid=65534 --clear-groups)
trap '"${as_user[@]}" server/bin/pg_ctl -D own/data -m immediate stop >/dev/null 2>&1 || true; rm -rf "$folder"' EXIT
chmod 755 "$folder"
cd "$folder"
micromamba create -q -y -p "$folder/server" -c conda-forge postgresql=18.6 postgis=3.6.3 geos=3.14.1 proj=9.8.1 >/dev/null
mkdir -m 777 own
"${as_user[@]}" server/bin/initdb -D own/data -U postgres --auth=trust --no-sync --locale=C -E UTF8 >/dev/null
"${as_user[@]}" server/bin/pg_ctl -D own/data -o "-k $folder/own -c listen_addresses=" -l own/log -w start >/dev/null
server/bin/psql -XqAt -v ON_ERROR_STOP=1 -h "$folder/own" -U postgres <<'SQL' | tee seen
CREATE EXTENSION postgis;
SELECT ST_AsText(ST_ChaikinSmoothing(line)), ST_AsText(ST_Force3DM(ST_ChaikinSmoothing(ST_Force4D(line))))
FROM ST_GeomFromText('LINESTRING M (0 0 10, 4 4 20, 8 0 30)') line;
SQL
diff - seen <<'SEEN'
LINESTRING M (0 0 10,3 3 0,5 3 0,8 0 30)|LINESTRING M (0 0 10,3 3 17.5,5 3 22.5,8 0 30)
SEEN
