#!/usr/bin/env bash
# Measures a point-in-polygon join, an index build, and window and nearest-neighbour searches, beside PostGIS.
#   bench/spatial.sh BINARY [points, 1000000] [nodes, 1]
set -euo pipefail
binary=$1 points=${2:-1000000} nodes=${3:-1}
work=$(mktemp -d /tmp/aerolith-spatial.XXXXXX)
pg_options='-c jit=off'
. "$(dirname "$0")/servers.sh"
restart_as_cluster "$nodes"


# The postmaster's own figures include its ended children. A backend ends shortly after its client.
pg_cpu_millis() {
    local postmaster
    postmaster=$(head -1 "$work/pg/data/postmaster.pid")
    while pgrep -P "$postmaster" -f '\[local\]|parallel worker' > /dev/null; do sleep 0.01; done
    awk -v hz="$(getconf CLK_TCK)" '{ print ($14 + $15 + $16 + $17) * 1000 / hz }' "/proc/$postmaster/stat"
}
ours_cpu_millis() { all_cpu_millis; }
# measure <name> <options of psql>: prints the elapsed and the CPU seconds of both servers, which must return the same rows.
measure() {
    local server start cpu figures=()
    for server in ours pg; do
        cpu=$(${server}_cpu_millis) start=$EPOCHREALTIME
        sql $server "${@:2}" > "$work/$server.rows"
        figures+=("$start" "$EPOCHREALTIME" "$cpu" "$(${server}_cpu_millis)")
    done
    cmp "$work/ours.rows" "$work/pg.rows"
    awk -v name="$1" '{ ours = $2 - $1; pg = $6 - $5; our_cpu = ($4 - $3) / 1000; pg_cpu = ($8 - $7) / 1000
        printf "%-36s %7.2f %7.2f  x %5.2f %10.2f %7.2f  x %5.2f\n", name, ours, pg, pg / ours, our_cpu, pg_cpu, pg_cpu / our_cpu }' <<< "${figures[*]}"
}
searches() {  # searches <format with x and y> <seed>
    awk -v query="$1" -v seed="$2" 'BEGIN { srand(seed); for (i = 0; i < 5000; i++) printf query ";\n", rand() * 200 - 100, rand() * 100 - 50 }' > "$work/searches.sql"
}

for server in ours pg; do
    sql $server -c 'CREATE EXTENSION postgis' \
        -c "CREATE TABLE spot AS SELECT id, st_point(hashint4(id) / 2.0 ^ 31 * 100, hashint4(-id) / 2.0 ^ 31 * 50) g FROM generate_series(1, $points) id" \
        -c 'CREATE TABLE zone AS SELECT x * 1000 + y id, st_buffer(st_point(x, y), 1) g FROM generate_series(-99, 99, 2) x, generate_series(-49, 49, 2) y'
done
printf '%-36s %24s %27s\n' '' 'elapsed seconds' 'CPU seconds of the server'
printf '%-36s %7s %7s %19s %7s\n' '' ours PostGIS ours PostGIS
measure 'index build' -c 'CREATE INDEX ON spot USING gist (g)'
for server in ours pg; do sql $server -c 'CREATE INDEX ON zone USING gist (g)' -c 'VACUUM ANALYZE'; done
for run in 1 2 3; do
    measure "point-in-polygon join, run $run" -c 'SELECT count(*), sum(zone.id) FROM zone JOIN spot ON st_contains(zone.g, spot.g)'
done
for run in 1 2; do
    searches 'SELECT count(*) FROM spot WHERE g && st_expand(st_point(%f, %f), 0.5)' $run
    measure "5,000 windows, run $run" -f "$work/searches.sql"
    searches 'SELECT id FROM spot ORDER BY g <-> st_point(%f, %f) LIMIT 10' $run
    measure "5,000 nearest neighbours, run $run" -f "$work/searches.sql"
done
