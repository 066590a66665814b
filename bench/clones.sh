#!/usr/bin/env bash
# Measures copy-on-write clones of a pgbench database: their time beside that of a database without tables and of one with
# empty tables, their disk space, and the rate of reads in the clone and in its source. Scale 350 has about 5 GB of rows.
#   bench/clones.sh BINARY [pgbench scale, 350] [nodes, 1] [seconds per round, 3] [server options]
set -euo pipefail
binary=$1 scale=${2:-350} nodes=${3:-1} seconds=${4:-3} here=$(dirname "$(realpath "$0")")
work=$(mktemp -d /tmp/aerolith-clones.XXXXXX)
our_options=("${@:5}")
. "$here/servers.sh"
as_postgres "$pg_bin/pg_ctl" -D "$work/pg/data" stop > /dev/null
restart_as_cluster "$nodes"

bench_in() { pgbench -h "${host[ours]}" -p "${port[ours]}" -U postgres "${@:2}" "$1"; }
on_all_nodes() { for node in $(seq 0 $((nodes - 1))); do sql ours -p $((port[ours] + node)) -c "$1"; done; }
disk_bytes() { on_all_nodes "SELECT value::bigint FROM aerolith.node_metrics WHERE name = 'store_table_bytes'" | awk '{ sum += $1 } END { printf "%.0f", sum }'; }
settled_bytes() {  # waits until no rows move and no compaction changes the size
    local before=-1 bytes
    until on_all_nodes CHECKPOINT && bytes=$(disk_bytes) && [ $((bytes / 1000000)) = $((before / 1000000)) ]; do
        before=$bytes
        sleep 10
    done
    echo "$bytes"
}
clone_millis() {  # the median of five clones of the template
    for i in 1 2 3 4 5; do sql ours -c '\timing on' -c "CREATE DATABASE $1_$i TEMPLATE $1"; done | awk '{ print $2 }' | middle
}

sql ours -c 'CREATE DATABASE bare' -c 'CREATE DATABASE empty' -c 'CREATE DATABASE source'
bench_in empty -i -q -I dtp 2> /dev/null
bench_in source -i -q -s "$scale" -I dtpGv 2> /dev/null
on_all_nodes 'VACUUM FULL'
before=$(settled_bytes)
for template in bare empty source; do printf '%-32s %10.1f ms\n' "clone of $template" "$(clone_millis $template)"; done
after=$(settled_bytes)
awk -v a="$before" -v b="$after" 'BEGIN { printf "%-32s %10.3f %% of %.0f MB\n", "disk space of a clone", (b - a) / 5 / a * 100, a / 1e6 }'

echo 'SELECT sum(abalance) FROM pgbench_accounts' > "$work/scan.sql"
printf '\\set a random(1, %d)\nSELECT sum(abalance) FROM pgbench_accounts WHERE aid BETWEEN :a AND :a + 99\n' $((scale * 100000)) > "$work/range.sql"
compare() {  # name, pgbench options: the databases take turns, and the first round warms them up
    for _ in $(seq 0 "${ROUNDS:-5}"); do
        for database in source_1 source; do bench_in $database -n -M prepared -T "$seconds" "${@:2}" | awk '/^tps/ { printf "%s ", $3 }'; done
        echo
    done | awk '{ print $1 / $2, $0 }' | tail -n +2 | middle |
        awk -v name="$1" '{ printf "%-32s %10.1f in the clone, %10.1f in the source  x %.2f\n", name, $2, $3, $1 }'
}
compare 'point reads per second' -b select-only -c 2
compare 'reads of 100 rows per second' -f "$work/range.sql" -c 2
# A node builds segments for one table at a time, so the first database to get them would seem a hundred times faster.
for database in source_1 source; do sql ours -c "\\c $database" -c 'ALTER TABLE pgbench_accounts SET (segments = on)'; done
compare 'full scans per second' -f "$work/scan.sql"
