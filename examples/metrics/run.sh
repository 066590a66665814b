#!/usr/bin/env bash
# Loads sensor data, rolls it up, moves old days to the cold tier and draws a plot. See README.md.
#   examples/metrics/run.sh BINARY [port, 5499] [plot, metrics.svg]
set -euo pipefail
here=$(dirname "$0") port=${2:-5499} plot=${3:-metrics.svg} work=$(mktemp -d)
"$1" start --data-dir "$work/data" --port "$port" --socket-dir "$work" > "$work/log" 2>&1 &
server=$!
trap 'kill -INT "$server"; wait; rm -rf "$work"' EXIT

sql() { psql -h "$work" -p "$port" -U postgres -d postgres -Xq -v ON_ERROR_STOP=1 "$@"; }
await() {
    until [[ $(sql -Atc "$1" 2> /dev/null) == t ]]; do
        kill -0 "$server" || { cat "$work/log"; exit 1; }
        sleep 0.1
    done
}
await 'SELECT true'
sql -o /dev/null -c "ALTER SYSTEM SET aerolith.cold_location = 'file://$work/cold'" -c 'SELECT pg_reload_conf()'

echo '== Loading two weeks of readings, and rolling them up by the hour'
sql -o /dev/null -f "$here/load.sql"
totals='SELECT room, count(*), min(celsius), max(celsius) FROM reading GROUP BY room ORDER BY room'
sql -c "$totals" | tee "$work/totals"

echo '== Moving all but the last three days to the cold tier'
sql -o /dev/null -c "SELECT add_tiering_policy('reading', interval '3 days')"
await 'SELECT count(*) >= 11 FROM aerolith.cold_partitions()'
sql -c 'SELECT partition, rows, bytes FROM aerolith.cold_partitions() ORDER BY 1'
sql -c 'SET aerolith.view_staleness = -1' -c "$totals" | diff - "$work/totals"
echo 'The table still has the same totals.'

sql -At -f "$here/plot.sql" > "$plot"
echo "== Wrote $plot"
