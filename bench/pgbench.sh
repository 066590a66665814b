#!/bin/bash
# pgbench.sh <binary> [seconds of a round, 2]: pgbench with 8 clients beside PostgreSQL 15, and what the plan history costs.
set -euo pipefail
binary=$(realpath "$1") seconds=${2:-2}
work=$(mktemp -d)
source "$(dirname "$(realpath "$0")")/servers.sh"
for server in pg ours; do run_pgbench $server -i -s 10 -q > /dev/null 2>&1; done
for script in select-only tpcb-like; do
    for protocol in prepared simple; do
        rates -b $script -M $protocol -c 8 -j 1
        printf '%-22s %7.0f and %7.0f tps; ratios: %s\n' "$script, $protocol" "${tps[ours]}" "${tps[pg]}" "$rounds"
    done
done

micros_with_retention() {
    sql ours -c "ALTER SYSTEM SET aerolith.monitoring_retention = $1" -c 'SELECT pg_reload_conf()' > /dev/null
    local before transactions
    before=$(our_cpu_millis)
    transactions=$(run_pgbench ours -n -S -M prepared -c 8 -T "$seconds" | awk '/actually processed/ { print $6 }')
    awk "BEGIN { print ($(our_cpu_millis) - $before) * 1000 / $transactions }"
}
for _ in $(seq 7); do echo "$(micros_with_retention 86400) $(micros_with_retention 0)"; done |
    awk '{ printf "%.3f\n", $1 / $2 }' | sort -n | paste -s -d ' ' | sed 's/^/CPU time with the history over without, sorted: /'
