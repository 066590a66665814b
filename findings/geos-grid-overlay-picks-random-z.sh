#!/bin/bash
# An overlay on a grid is not deterministic. If two vertices round to one cell, GEOS gives the cell the Z of either, and
# the choice changes from call to call. PostGIS declares these functions immutable. Debian's GEOS 3.11.1 does the same.
# Seen with conda-forge's postgis 3.6.3, geos 3.14.1 and proj 9.8.1 (needs micromamba):
#   MULTILINESTRING Z ((0 0 1,10 0 2),(10 0 2,20 0 4))
#   MULTILINESTRING Z ((0 0 1,10 0 2),(10 0 3,20 0 4))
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
CREATE TABLE track AS SELECT 'LINESTRING Z (0 0 1, 10 0.2 2, 10.2 0 3, 20 0 4)'::geometry AS line FROM generate_series(1, 200);
SELECT DISTINCT ST_AsText(ST_UnaryUnion(line, gridsize => 1)) FROM track ORDER BY 1;
SQL
diff - seen <<'SEEN'
MULTILINESTRING Z ((0 0 1,10 0 2),(10 0 2,20 0 4))
MULTILINESTRING Z ((0 0 1,10 0 2),(10 0 3,20 0 4))
SEEN
