#!/usr/bin/env bash
# Measures a point-in-polygon join, an index build, and window and nearest-neighbour searches, beside PostGIS.
#   bench/spatial.sh BINARY [points, 1000000] [nodes, 1]
set -euo pipefail
binary=$1 points=${2:-1000000} nodes=${3:-1}
work=$(mktemp -d /tmp/aerolith-spatial.XXXXXX)
pg_options='-c jit=off'
. "$(dirname "$0")/servers.sh"
restart_as_cluster "$nodes"

# measure <name> <options of psql>: prints the elapsed seconds of both servers, which must return the same rows.
measure() {
    local server start
    local -A seconds
    for server in ours pg; do
        start=$EPOCHREALTIME
        sql $server "${@:2}" > "$work/$server.rows"
        seconds[$server]=$(awk -v a="$start" -v b="$EPOCHREALTIME" 'BEGIN { print b - a }')
    done
    cmp "$work/ours.rows" "$work/pg.rows"
    awk -v name="$1" -v ours="${seconds[ours]}" -v pg="${seconds[pg]}" 'BEGIN { printf "%-36s %8.2f %8.2f   x %.2f\n", name, ours, pg, pg / ours }'
}
searches() {  # searches <format with x and y>
    awk -v query="$1" 'BEGIN { srand(1); for (i = 0; i < 5000; i++) printf query ";\n", rand() * 200 - 100, rand() * 100 - 50 }' > "$work/searches.sql"
}

for server in ours pg; do
    sql $server -c 'CREATE EXTENSION postgis' \
        -c "CREATE TABLE spot AS SELECT id, st_point(hashint4(id) / 2.0 ^ 31 * 100, hashint4(-id) / 2.0 ^ 31 * 50) g FROM generate_series(1, $points) id" \
        -c 'CREATE TABLE zone AS SELECT x * 1000 + y id, st_buffer(st_point(x, y), 1) g FROM generate_series(-99, 99, 2) x, generate_series(-49, 49, 2) y'
done
printf '%-36s %8s %8s\n' seconds ours PostGIS
measure 'index build' -c 'CREATE INDEX ON spot USING gist (g)'
for server in ours pg; do sql $server -c 'CREATE INDEX ON zone USING gist (g)' -c 'VACUUM ANALYZE'; done
for run in first second; do
    measure "point-in-polygon join, $run run" -c 'SELECT count(*), sum(zone.id) FROM zone JOIN spot ON st_contains(zone.g, spot.g)'
done
searches 'SELECT count(*) FROM spot WHERE g && st_expand(st_point(%f, %f), 0.5)'
measure '5,000 windows' -f "$work/searches.sql"
searches 'SELECT id FROM spot ORDER BY g <-> st_point(%f, %f) LIMIT 10'
measure '5,000 nearest neighbours' -f "$work/searches.sql"
