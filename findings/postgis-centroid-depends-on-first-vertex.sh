#!/bin/bash
# ST_Centroid of a concave geography polygon depends on the vertex at which its ring starts: here by 12 km for an L of one
# degree. The centroid of the same shape as a geometry, in the second column, does not.
# Seen with conda-forge's postgis 3.3.2 (needs micromamba):
#   POINT(0.287 0.287)|POINT(0.287 0.287)
#   POINT(0.379 0.352)|POINT(0.287 0.287)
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
SELECT ST_AsText(ST_Centroid(shape::geography), 3), ST_AsText(ST_Centroid(shape::geometry), 3)
FROM (VALUES ('POLYGON((0 0, 1 0, 1 0.1, 0.1 0.1, 0.1 1, 0 1, 0 0))'), ('POLYGON((1 0, 1 0.1, 0.1 0.1, 0.1 1, 0 1, 0 0, 1 0))')) t(shape);
SQL
diff - seen <<'SEEN'
POINT(0.287 0.287)|POINT(0.287 0.287)
POINT(0.379 0.352)|POINT(0.287 0.287)
SEEN
