#!/bin/bash
# SRID 900913 is the old name of Web Mercator, and PROJ's own entry for it equals EPSG:3857. With the row that PostGIS
# ships in spatial_ref_sys, ST_Transform puts a point at 46 degrees north 31 km further south.
# Seen with conda-forge's postgis 3.6.3, geos 3.14.1 and proj 9.8.1 (needs micromamba):
#   SRID 3857|POINT(779236 5780349)
#   SRID 900913|POINT(779236 5749582)
#   PROJ 900913|POINT(779236 5780349)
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
SELECT 'SRID ' || srid, ST_AsText(ST_Transform(place, srid), 0) FROM ST_Point(7, 46, 4326) place, unnest('{3857, 900913}'::int[]) srid;
SELECT 'PROJ 900913', ST_AsText(ST_Transform(ST_Point(7, 46), 'EPSG:4326', 'EPSG:900913'), 0);
SQL
diff - seen <<'SEEN'
SRID 3857|POINT(779236 5780349)
SRID 900913|POINT(779236 5749582)
PROJ 900913|POINT(779236 5780349)
SEEN
