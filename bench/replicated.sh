#!/usr/bin/env bash
# Measures three nodes of aerolith against PostgreSQL 15 with two synchronous standbys, of which one must answer (ANY 1), on this
# machine and with equal durability: tpcb-like transactions and one-row updates per second and their 99th percentile, at the leader and at another node,
# and what the leader does when the nodes sign nothing, and that of four in byzantine mode. Each has the machine to itself, and is
# loaded for a while before it is measured, so that it does not still move what was loaded.
#   bench/replicated.sh BINARY [seconds per measurement, 5] [pgbench scale, 10]
set -euo pipefail
binary=$1 seconds=${2:-5} scale=${3:-10}
work=$(mktemp -d /tmp/aerolith-bench.XXXXXX)
. "$(dirname "$0")/servers.sh"
kill "$our_pid"; wait "$our_pid" 2>/dev/null || true

stop_postgres() { for d in standby1 standby2 data; do as_postgres "$pg_bin/pg_ctl" -D "$work/pg/$d" -m immediate stop > /dev/null 2>&1 || true; done; }
cluster_pid=
stop_cluster() { [ -z "$cluster_pid" ] || { kill -INT "$cluster_pid" 2>/dev/null; wait "$cluster_pid" 2>/dev/null; } || true; cluster_pid=; }
trap 'stop_cluster; stop_postgres; rm -rf "$work"' EXIT

run_pgbench() { pgbench -h "${host[$1]}" -p "${port[$1]}" -U postgres "${@:2}" postgres; }
load() { # load <server>
    run_pgbench $1 -i -s "$scale" -q > "$work/init" 2>&1 || { cat "$work/init"; exit 1; }
    run_pgbench $1 -n -T "$((2 * seconds))" -M prepared -c 8 -j 1 > /dev/null 2>&1
}
printf '%s\n' "\\set id random(1, $((scale * 100000)))" 'UPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :id' > "$work/update.sql"
declare -A tps p99 cpu scripts=([tpcb-like,]='-b tpcb-like' [one-row,]="-f $work/update.sql")
rows=({tpcb-like,one-row}", "{1,8,32}" clients")
our_pids=()
measure() { # measure <server> <name in the table>
    for row in "${rows[@]}"; do
        read -r script clients _ <<< "$row"
        rm -f "$work"/log.*
        before=$(all_cpu_millis)
        run_pgbench $1 -n -T "$seconds" -M prepared ${scripts[$script]} -c $clients -j 1 -l --log-prefix="$work/log" > "$work/out" 2>&1 || { cat "$work/out"; exit 1; }
        tps[$2.$row]=$(awk '/^tps/ {print $3}' "$work/out")
        cpu[$2.$row]=$(awk -v before="$before" -v after="$(all_cpu_millis)" \
            '/actually processed/ { printf "%.0f", (after - before) * 1000 / $NF }' "$work/out")
        p99[$2.$row]=$(cat "$work"/log.* | awk '{print $3}' | sort -n | awk '{a[NR] = $1} END {printf "%.1f", a[int(NR * 0.99)] / 1000}')
    done
}

# PostgreSQL: the primary that runs already, and two standbys made of it.
as_postgres "$pg_bin/psql" -h "$work/pgsock" -p "${port[pg]}" -U postgres -Xqc "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'" postgres
for standby in 1 2; do
    standby_port=$(free_port)
    as_postgres "$pg_bin/pg_basebackup" -h "$work/pgsock" -p "${port[pg]}" -U postgres -D "$work/pg/standby$standby" -R -c fast
    as_postgres "$pg_bin/pg_ctl" -D "$work/pg/standby$standby" -w -l "$work/pg/log$standby" \
        -o "-p $standby_port -k $work/pgsock -c listen_addresses= -c cluster_name=standby$standby -c max_connections=200 -c shared_buffers=1GB -c max_wal_size=4GB" start > /dev/null
done
sql pg -c 'SELECT pg_reload_conf()' > /dev/null
load pg
measure pg postgresql
stop_postgres

for mode in crash unsigned byzantine; do
    first_port=$((20000 + RANDOM % 20000))
    host[ours]=$work/ours/$mode port[ours]=$first_port
    "$binary" demo --nodes $([ $mode = byzantine ] && echo 4 || echo 3) --replication $mode --data-dir "${host[ours]}" --port $first_port > "$work/ours/log.$mode" 2>&1 &
    cluster_pid=$!
    for _ in $(seq 300); do sql ours -c 'SELECT 1' > /dev/null 2>&1 && break; sleep 0.1; done
    load ours
    mapfile -t our_pids < <(pgrep -P "$cluster_pid")
    leader=$(sql ours -c 'SELECT node FROM aerolith.nodes WHERE is_leader')
    port[ours]=$((first_port + leader - 1))
    measure ours $mode
    port[ours]=$((first_port + leader % 3))
    [ $mode = crash ] && measure ours other
    stop_cluster
done

printf '%-34s %12s %12s %12s %12s %12s   %s\n' "tps (99th percentile, ms)" leader "other node" unsigned byzantine postgresql "leader / postgresql"
for row in "${rows[@]}"; do
    shown() { printf '%.0f (%s)' "${tps[$1.$row]}" "${p99[$1.$row]}"; }
    printf '%-34s %12s %12s %12s %12s %12s   x %.2f\n' "$row" "$(shown crash)" "$(shown other)" "$(shown unsigned)" \
        "$(shown byzantine)" "$(shown postgresql)" "$(awk -v l="${tps[crash.$row]}" -v p="${tps[postgresql.$row]}" 'BEGIN { print l / p }')"
done
printf '\n%s\n' "CPU of all nodes, us per transaction"
for row in "${rows[@]}"; do
    printf '%-34s %12s %12s %12s %12s\n' "$row" "${cpu[crash.$row]}" "${cpu[other.$row]}" \
        "${cpu[unsigned.$row]}" "${cpu[byzantine.$row]}"
done
