#!/usr/bin/env bash
# Measures aerolith against PostgreSQL 15 in the same run, with equal durability: pgbench (select-only and tpcb-like, prepared),
# COPY both ways, connections per second, and what writers pay for column segments. Prints rates, the ratio, and the server's CPU time per transaction.
#   bench/run.sh BINARY [seconds per round, 3] [pgbench scale, 10] [rows of COPY, 1000000]
set -euo pipefail
binary=$1 seconds=${2:-3} scale=${3:-10} copy_rows=${4:-1000000}
work=$(mktemp -d /tmp/aerolith-bench.XXXXXX)
. "$(dirname "$0")/servers.sh"

report() { awk -v name="$1" -v ours="$2" -v pg="$3" -v unit="$4" -v extra="${5:-}" 'BEGIN { printf "%-38s %12.1f %12.1f %s   x %.2f   %s\n", name, ours, pg, unit, ours / pg, extra }'; }
printf '%-38s %12s %12s\n' "" aerolith postgresql
for server in pg ours; do run_pgbench $server -i -s "$scale" -q > "$work/init.$server" 2>&1 || { cat "$work/init.$server"; exit 1; }; done

measure() {  # name, pgbench options
    local before cpu
    before=$(our_cpu_millis)
    rates "${@:2}"
    cpu=$(awk -v millis=$(($(our_cpu_millis) - before)) -v s="$seconds" '{ n += $2 * s } END { printf "%.1f", millis * 1000 / n }' "$work/rounds")
    report "$1" "${tps[ours]}" "${tps[pg]}" tps "our CPU $cpu us; $rounds"
}
for clients in 1 8; do
    measure "select-only, prepared, $clients clients" -S -M prepared -c $clients -j 1
    measure "tpcb-like, prepared, $clients clients" -M prepared -c $clients -j 1
done
measure "select-only, simple, 8 clients" -S -M simple -c 8 -j 1
measure "connections, select-only" -S -C -c 4 -j 1

seq "$copy_rows" | awk '{ printf "%d\tname %d\t%d.%02d\t2024-01-%02d\n", $1, $1, $1 % 1000, $1 % 100, $1 % 28 + 1 }' > "$work/rows.tsv"
declare -A in out
for server in pg ours; do
    sql $server -c 'CREATE TABLE copied (id int PRIMARY KEY, name text, amount numeric(10,2), day date)'
    start=$(date +%s.%N); sql $server -c "\\copy copied FROM '$work/rows.tsv'"; in[$server]=$(awk -v a="$start" -v b="$(date +%s.%N)" -v n="$copy_rows" 'BEGIN { print n / (b - a) }')
    start=$(date +%s.%N); sql $server -c "\\copy copied TO '/dev/null'"; out[$server]=$(awk -v a="$start" -v b="$(date +%s.%N)" -v n="$copy_rows" 'BEGIN { print n / (b - a) }')
done
report "COPY FROM, $copy_rows rows" "${in[ours]}" "${in[pg]}" rows/s
report "COPY TO, $copy_rows rows" "${out[ours]}" "${out[pg]}" rows/s

# Each transaction draws which copy of the tables it writes, so the machine's drift falls on both alike.
for segments in off on; do
    for table in accounts:aid tellers:tid branches:bid history:; do
        name=${segments}_${table%:*} key=${table#*:}
        sql ours -c "CREATE TABLE $name (LIKE pgbench_${table%:*} ${key:+, PRIMARY KEY ($key)}) WITH (segments = $segments)" \
            -c "INSERT INTO $name TABLE pgbench_${table%:*}" -c "SELECT count(*) FROM $name" > /dev/null
    done
    pgbench --show-script=tpcb-like 2>&1 | sed "s/pgbench_/${segments}_/" > "$work/$segments.sql"
done
both_kinds() { run_pgbench ours -n -s "$scale" -M prepared -T $((3 * seconds)) -f "$work/off.sql" -f "$work/on.sql" "$@"; }
both_kinds > /dev/null
for clients in 1 8; do
    both_kinds -c $clients | awk -v clients=$clients '/^ - latency average/ { took[n++] = $5 }
        END { printf "tpcb-like with segments, %d clients: %.2f times as long as without", clients, took[1] / took[0] }'
    echo "; they have $(sql ours -c "SELECT sum(rows) || ' rows and ' || sum(changes) FROM aerolith.segments WHERE relation::text LIKE '%on\_%'") changes"
done
