#!/usr/bin/env bash
# Measures the CPU time of all nodes for each TPC-H query, warm, on a cluster and on a standalone node. The tables are plain ones, which
# the cluster divides by itself. Both must give the same rows.
#   bench/tpch-cluster.sh BINARY [nodes, 6] [scale, 1]
set -euo pipefail
binary=$1 nodes=${2:-6} scale=${3:-1} here=$(dirname "$(realpath "$0")")
command -v micromamba > /dev/null || { echo "TPC-H is left out: it needs micromamba."; exit 0; }
work=$(mktemp -d /tmp/aerolith-tpch.XXXXXX)
our_options=(--digest-interval=0 -c aerolith.disabled_fast_paths=polling)
. "$here/servers.sh"
export PGOPTIONS='-c work_mem=256MB'
generate_tpc tpch "$scale"

# Shard moves, compactions and ANALYZE would count as work of the queries. An idle node uses about 3 % of a core.
is_busy() { local before; before=$(all_cpu_millis); sleep 15; (($(all_cpu_millis) - before > 900 * size)); }
for size in 1 "$nodes"; do
    restart_as_cluster "$size"
    echo "loading $size nodes" >&2
    sql ours -f "$here/tpch/schema.sql"
    for table in region nation supplier customer part partsupp orders lineitem; do
        sql ours -c "ALTER TABLE $table SET (segments = on)" -c "\\copy $table FROM '$work/$table.tsv'"
    done
    sql ours -c 'CREATE INDEX ON lineitem (l_partkey, l_suppkey)' -c 'CREATE INDEX ON orders (o_custkey)' \
        -c 'CREATE INDEX ON partsupp (ps_suppkey)' -c ANALYZE -c CHECKPOINT
    while is_busy; do :; done
    for number in $(seq 22); do
        sql ours -f "$work/$number.sql" | sort > "$work/rows.$size.$number"
        cmp -s "$work/rows.1.$number" "$work/rows.$size.$number" || { echo "Q$number: not the rows of the standalone node"; exit 1; }
        # Each replica builds its own column segments when it first gets a range.
        for _ in 1 2 3 4 5; do
            before=$(all_cpu_millis)
            sql ours -f "$work/$number.sql" > /dev/null
            echo $(($(all_cpu_millis) - before))
        done | sort -n | head -n 1
    done > "$work/cpu.$size"
done
printf '%-24s %10s %10s\n' "CPU milliseconds" '1 node' "$nodes nodes"
paste "$work/cpu.1" "$work/cpu.$nodes" | awk '
    function show(name, one, all) { printf "%-24s %10d %10d   x %.2f\n", name, one, all, all / (one ? one : 1) }
    { show("Q" NR, $1, $2); one += $1; all += $2 }
    END { show("total", one, all) }'
