#!/usr/bin/env bash
# Shows how three nodes share aggregations over one table. They share this machine's cores too, so it goes by processor time: what
# one node takes alone, against what the busiest of the three takes, which is what counts where each has cores of its own.
#   bench/scaling.sh BINARY [millions of rows, 6] [runs in a turn, 5] [turns, 8]
set -euo pipefail
binary=$1 millions=${2:-6} runs=${3:-5} turns=${4:-8} port=$((20000 + RANDOM % 10000))
"$binary" version
work=$(mktemp -d /tmp/aerolith-scaling.XXXXXX)
"$binary" demo --data-dir "$work" --port $port > "$work.log" 2>&1 &
demo=$!
trap 'kill -INT $demo; wait; rm -rf "$work" "$work.log"' EXIT
sql() { psql -h "$work" -p $port -U postgres -XqAt -v ON_ERROR_STOP=1 "$@" postgres; }
until [ "$(sql -c "SELECT count(*) FROM aerolith.replicas WHERE role = 'voter'" 2> /dev/null)" = 3 ]; do
    kill -0 $demo && sleep 0.1 || { cat "$work.log"; exit 1; }
done

sql -c 'CREATE TABLE event (id int PRIMARY KEY, at timestamp, region int, url text, price numeric(10, 2)) WITH (segments = on)' \
    -c "CREATE TABLE region AS SELECT g AS region, 'country ' || g % 20 AS country FROM generate_series(0, 199) g"
for ((first = 0; first < millions * 1000000; first += 250000)); do
    sql -c "INSERT INTO event SELECT g, timestamp '2024-01-01' + g * interval '1 s', g % 200, '/page/' || hashtext(g::text), g % 9973 * 0.01
            FROM generate_series($first, $first + 249999) g"
done
sql -c ANALYZE
for node in 0 1 2; do sql -p $((port + node)) -c CHECKPOINT -c 'SET aerolith.enable_distributed = off' -c 'SELECT count(*) FROM event'; done > /dev/null

ticks() { for pid in $(pgrep -P $demo); do awk '{ print $14 + $15 }' "/proc/$pid/stat"; done; }
millis_by_node() {  # on or off, query
    local before
    before=$(ticks)
    for _ in $(seq "$runs"); do echo "$2;"; done | PGOPTIONS="-c aerolith.enable_distributed=$1" sql | sort > "$work/rows.$1"
    paste <(echo "$before") <(ticks) | awk -v per=$(($(getconf CLK_TCK) * runs)) '{ printf "%.1f ", ($2 - $1) * 1000 / per }'
}
measure() {  # name, query
    # In turns, as a shared machine's speed drifts.
    for _ in $(seq "$turns"); do echo "$(millis_by_node off "$2") $(millis_by_node on "$2")"; done | awk -v name="$1" '
        function most(a, b, c) { return a > b && a > c ? a : b > c ? b : c }
        { for (i = 1; i <= NF; i++) sum[i] += $i }
        END { for (i = 1; i <= 6; i++) $i = sum[i] / NR
              printf "%-24s %8.1f %8.1f %8.1f %8.1f   x %.2f\n", name, most($1, $2, $3), $4, $5, $6, most($1, $2, $3) / most($4, $5, $6) }'
    cmp -s "$work"/rows.{on,off} || { echo "$1: other rows"; exit 1; }
}
printf '%-24s %8s %8s %8s %8s\n' 'ms of CPU' alone 'node 1' 'node 2' 'node 3'
measure sums 'SELECT sum(price * region), count(*) FROM event'
measure 'part of a text' "SELECT count(*) FROM event WHERE url LIKE '%777%'"
measure 'by day' "SELECT date_trunc('day', at), sum(price) FROM event GROUP BY 1"
measure join 'SELECT country, avg(price) FROM event JOIN region USING (region) GROUP BY 1'
