#!/bin/bash
# ST_CurveToLine omits the last vertex of a circle that is one arc. With one segment per quadrant the result is a
# triangle, while the same circle as two arcs becomes a square.
# Seen with conda-forge's postgis 3.6.3, geos 3.14.1 and proj 9.8.1 (needs micromamba):
#   4|1.000000
#   5|2.000000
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
SELECT ST_NPoints(ring), round(ST_Area(ST_MakePolygon(ring))::numeric, 6)
FROM unnest(ARRAY['CIRCULARSTRING(0 0, 2 0, 0 0)', 'CIRCULARSTRING(0 0, 1 -1, 2 0, 1 1, 0 0)']) circle, ST_CurveToLine(circle, 1) ring;
SQL
diff - seen <<'SEEN'
4|1.000000
5|2.000000
SEEN
