#!/bin/bash
# ST_LineCrossingDirection returns -3 ("first crossing to the left") for a line that crosses and returns, also if the first
# crossing is to the right, for which its manual gives 3. The second column has the direction of the first segment alone.
# Seen with conda-forge's postgis 3.3.2 (needs micromamba):
#   -3|1
#   -3|-1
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
SELECT ST_LineCrossingDirection(north, line), ST_LineCrossingDirection(north, ST_RemovePoint(line, 2))
FROM ST_GeomFromText('LINESTRING(0 0, 0 10)') north, unnest('{LINESTRING(-1 1, 1 2, -1 3):LINESTRING(1 1, -1 2, 1 3)}'::geometry[]) line;
SQL
diff - seen <<'SEEN'
-3|1
-3|-1
SEEN
