#!/usr/bin/env bash
# Measures the first run of each TPC-H query after a restart, with --memory-limit 512MB, against a PostgreSQL 15 with a quarter of that
# in shared buffers. Ours has run the queries once before the restart. Both may use the system's page cache.
#   bench/tpch-restart.sh BINARY [scale, 3]
set -euo pipefail
binary=$1 scale=${2:-3} here=$(dirname "$(realpath "$0")")
command -v micromamba > /dev/null || { echo "TPC-H is left out: it needs micromamba."; exit 0; }
work=$(mktemp -d /tmp/aerolith-tpch.XXXXXX)
pg_options='-c shared_buffers=128MB -c jit=off -c random_page_cost=1.1' our_options=(--memory-limit 512MB)
. "$here/servers.sh"
export PGOPTIONS='-c work_mem=64MB'

generate_tpc tpch "$scale"
load() {
    sql "$1" -f "$here/tpch/schema.sql"
    for table in region nation supplier customer part partsupp orders lineitem; do sql "$1" -c "\\copy $table FROM '$work/$table.tsv'"; done
    sql "$1" -c 'CREATE INDEX ON lineitem (l_partkey, l_suppkey); CREATE INDEX ON orders (o_custkey); CREATE INDEX ON partsupp (ps_suppkey)' -c ANALYZE
}
{ load pg; sql pg -c VACUUM; } &
loader=$!
load ours
for number in $(seq 22); do sql ours -o /dev/null -f "$work/$number.sql"; done
wait $loader
while [ "$(sql ours -c "SELECT count(*) FROM aerolith.jobs WHERE state = 'running'")" != 0 ]; do sleep 1; done

as_postgres "$pg_bin/pg_ctl" -D "$work/pg/data" -w -l "$work/pg/log" restart > /dev/null
kill "$our_pid"; wait "$our_pid"
"$binary" start --data-dir "$work/ours/data" --port "${port[ours]}" --socket-dir "$work/oursock" "${our_options[@]}" > "$work/ours/log" 2>&1 &
our_pid=$!
for _ in $(seq 600); do sql ours -c 'SELECT 1' > /dev/null 2>&1 && break; sleep 0.1; done

printf '%-28s %10s %10s\n' "milliseconds, scale $scale" aerolith postgresql
for number in $(seq 22); do
    printf 'Q%s' "$number"
    for server in ours pg; do
        sql $server -c '\timing on' -o "$work/rows.$server" -f "$work/$number.sql" | awk '/^Time: / { printf " %s", $2 }'
    done
    cmp <(sort "$work/rows.ours") <(sort "$work/rows.pg") >&2
    echo
done | awk 'function show(name, a, b) { printf "%-28s %10.0f %10.0f   x %.2f\n", name, a, b, b / a }
    { show($1, $2, $3); ours += $2; pg += $3 } END { show("total", ours, pg) }'
