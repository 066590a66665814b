#!/usr/bin/env bash
# Measures the 99 queries of TPC-DS against PostgreSQL 15 (tuned, two workers) in the same run: warm, the lesser time of two runs.
# Our rows have to be PostgreSQL's. Where that is cancelled, its time counts as the limit, and our rows have to be DuckDB's.
# The DuckDB that has the generator built in comes from conda-forge, by micromamba.
#   bench/tpcds.sh BINARY [scale, 1] [limit of a query in seconds, 10]
set -euo pipefail
binary=$1 scale=${2:-1} limit=${3:-10} here=$(dirname "$(realpath "$0")")
command -v micromamba > /dev/null || { echo "TPC-DS is left out: it needs micromamba."; exit 0; }
work=$(mktemp -d /tmp/aerolith-tpcds.XXXXXX)
pg_options='-c shared_buffers=2GB -c jit=off -c random_page_cost=1.1'
. "$here/servers.sh"
export PGOPTIONS='-c work_mem=256MB'
generate_tpc tpcds "$scale"

declare -A took
for server in pg ours; do
    sql $server -f "$work/schema.sql"
    took[$server]=$(for file in "$work"/*.csv; do printf '\\copy %s FROM %s CSV\n' "$(basename "$file" .csv)" "$file"; done |
        sql $server -c '\timing on' -f - -c ANALYZE | awk '/^Time: / { sum += $2 } END { print sum }')
done
sql pg -c VACUUM
for file in "$work"/*.csv; do
    table=$(basename "$file" .csv)
    sql ours -c "ALTER TABLE $table SET (segments = on)" -c "SELECT count(*) FROM $table" -c "ALTER TABLE $table RESET (segments)"
done > /dev/null

print_times() { awk -F '\t' '{ printf "%-28s %10.0f %10.0f   x %6.2f  %s\n", $1, $2, $3, $3 / $2, $4 }'; }
# Twice: rows into $work/SERVER.rows, times into SERVER.out; fails when the limit is passed.
run() { sql "$1" -c "SET statement_timeout = '${limit}s'" -c '\timing on' -o "$work/$1.rows" -f "$2" -f "$2" > "$work/$1.out" 2>&1; }
least_time() { awk '/^Time: / && (least == "" || $2 < least) { least = $2 } END { print least }' "$work/$1.out"; }
printf '%-28s %10s %10s\n' "TPC-DS, scale $scale, ms" aerolith postgresql
printf 'load and ANALYZE\t%s\t%s\n' "${took[ours]}" "${took[pg]}" | print_times
for number in $(seq 99); do
    queries[Q$number]=$(< "$work/$number.sql") before=$(our_cpu_millis)
    run ours "$work/$number.sql" || { echo "Q$number: $(cat "$work/ours.out")"; exit 1; }
    cpu=$((($(our_cpu_millis) - before) / 2))
    if run pg "$work/$number.sql"; then
        theirs=$(least_time pg) remark=
        cmp -s <(sort "$work/ours.rows") <(sort "$work/pg.rows") || remark="NOT POSTGRESQL'S ROWS"
    else
        theirs=$((limit * 1000)) remark=cancelled
        cmp -s <(rounded < "$work/ours.rows") <(cat "$work/$number.rows"{,} | rounded) || remark="cancelled; NOT DUCKDB'S ROWS"
    fi
    printf 'Q%s\t%s\t%s\tour CPU %s %s\n' "$number" "$(least_time ours)" "$theirs" "$cpu" "$remark" | tee -a "$work/times" | print_times
done
awk -F '\t' -v OFS='\t' '{ ours += $2; pg += $3 } $4 !~ /cancelled/ { ours_ended += $2; pg_ended += $3; ++ended }
    END { print "total", ours, pg; print "the " ended " that PostgreSQL ends", ours_ended, pg_ended }' "$work/times" | print_times
profile_worst 3
! grep -q ROWS "$work/times"
