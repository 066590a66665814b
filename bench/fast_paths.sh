#!/usr/bin/env bash
# Measures each fast path on and off in alternating rounds, on the workload that it is meant for, with 1 and 32 clients.
# Prints the gain in throughput and in CPU time per transaction (medians; above 1 the path helps), and the hits per transaction.
#   bench/fast_paths.sh BINARY [nodes, 1] [seconds per round, 1] [PATH...]
set -euo pipefail
binary=$1 nodes=${2:-1} seconds=${3:-1}
work=$(mktemp -d /tmp/aerolith-bench.XXXXXX)
. "$(dirname "$0")/servers.sh"
restart_as_cluster "$nodes"

script() { cat > "$work/$1.sql"; }
script select <<< $'\\set id random(1, 1000000)\nSELECT abalance FROM pgbench_accounts WHERE aid = :id'
script hot <<< $'\\set id random(1, 10000)\nSELECT abalance FROM pgbench_accounts WHERE aid = :id'
script update <<< $'\\set id random(1, 1000000)\nUPDATE pgbench_accounts SET abalance = abalance + 1 WHERE aid = :id'
script load <<< 'INSERT INTO events (device) SELECT random() * 1e6 FROM generate_series(1, 500)'
script append <<< 'SELECT append_rows(20)'
script cold <<< $'\\set id random(1, 300000)\nSELECT abalance FROM cold WHERE aid = :id'
script fetch <<< $'\\set low random(1, 299000)\nSELECT max(filler) FROM cold WHERE aid = ANY (ARRAY(SELECT (:low + k * 7919) % 300000 FROM generate_series(1, 100) k))'
script probe <<< $'\\set low random(1, 999000)\nSELECT count(*) FROM generate_series(:low, :low + 900, 9) k, LATERAL (SELECT FROM log WHERE id > k ORDER BY id LIMIT 2) next'
script dequeue <<< 'SELECT min(id) FROM queue'
script search <<< $'\\set tag random(1, 1000)\nSELECT count(*) FROM tagged WHERE tags @> ARRAY[:tag::int]'
script loop <<< $'\\set low :client_id * 10000\nSELECT touch_rows(:low, 200)'
script routine <<< 'SELECT collatz(837799)'
script range <<< $'\\set low :client_id * 10000 + 1\nBEGIN ISOLATION LEVEL REPEATABLE READ;\nSELECT 1;\nUPDATE pgbench_accounts SET abalance = 1 WHERE aid BETWEEN :low AND :low + 999;\nROLLBACK'
declare -A workloads=([batched_fetch]=fetch [iterator_reuse]=probe [btree_memtable]=load [commit_delay]=update [deleted_ranges]=dequeue
    [direct_read]=hot [index_ceiling]=append [inline_commit]=update [lock_lease]=loop [polling]=hot
    [read_ahead]=cold [row_cache]=select [scalar_code]=routine [short_scan_cache]=search [unchanged_index]=range)

run_pgbench ours -i -s 10 -q 2> /dev/null
sql ours << 'SQL'
CREATE TABLE events (id bigserial PRIMARY KEY, device int); CREATE INDEX ON events (device);
CREATE TABLE log (id bigserial PRIMARY KEY, n int); INSERT INTO log (n) SELECT generate_series(1, 1000000);
CREATE TABLE queue (id int PRIMARY KEY); INSERT INTO queue SELECT generate_series(1, 100000);
DELETE FROM queue WHERE id <= 90000;
CREATE TABLE tagged AS SELECT ARRAY[g % 1000, 1000 + g % 7] AS tags FROM generate_series(1, 10000) g; CREATE INDEX ON tagged USING gin (tags);
CREATE FUNCTION collatz(n bigint) RETURNS int LANGUAGE plpgsql AS $$ DECLARE steps int := 0; BEGIN
    WHILE n > 1 LOOP IF n % 2 = 0 THEN n := n / 2; ELSE n := 3 * n + 1; END IF; steps := steps + 1; END LOOP; RETURN steps; END $$;
CREATE FUNCTION append_rows(count int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
    FOR i IN 1..count LOOP INSERT INTO log (n) VALUES (i); END LOOP; END $$;
CREATE FUNCTION touch_rows(low int, count int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
    FOR i IN 1..count LOOP UPDATE pgbench_accounts SET abalance = 1 WHERE aid = low + i; END LOOP; END $$;
CREATE TABLE cold (LIKE pgbench_accounts INCLUDING ALL) WITH (autovacuum_enabled = off);
ANALYZE;
SQL

disable() {
    for node in $(seq 0 $((nodes - 1))); do
        sql ours -p $((port[ours] + node)) -c "ALTER SYSTEM SET aerolith.disabled_fast_paths = '$1'" -c 'SELECT pg_reload_conf()' > /dev/null
    done
    sleep 0.05
}
hits() { sql ours -c "SELECT sum(value) FROM aerolith.node_metrics WHERE name = 'fast_path_hits' AND label = 'path $1'"; }
# Puts the server into the state in which the path matters.
prepare() {
    case $1 in
        btree_memtable) sql ours -c 'TRUNCATE events' -c CHECKPOINT ;;
        read_ahead | batched_fetch) sql ours -c 'TRUNCATE cold; INSERT INTO cold SELECT * FROM pgbench_accounts WHERE aid <= 300000' -c CHECKPOINT ;;
        unchanged_index) run_pgbench ours -n -T "$seconds" -R 2000 -f "$work/append.sql" > /dev/null & ;;
    esac
}
# Prints the transactions per second and the CPU milliseconds of all nodes.
rate() {
    local before offset=0
    # Only a follower uses leases.
    [ "$1" != lock_lease ] || offset=$(sql ours -c 'SELECT coalesce(min(node), 1) - 1 FROM aerolith.nodes WHERE NOT is_leader')
    before=$(all_cpu_millis)
    run_pgbench ours -p $((port[ours] + offset)) -n -M prepared -T "$seconds" -c "$2" -f "$work/${workloads[$1]}.sql" | awk '/^tps/ { printf "%s ", $3 }'
    printf '%s ' $(($(all_cpu_millis) - before))
}

paths=("${@:4}")
[ ${#paths[@]} -gt 0 ] || mapfile -t paths < <(printf '%s\n' "${!workloads[@]}" | sort)
printf '%-20s %-9s %8s %10s %10s %7s %7s %10s  %s\n' path workload clients 'tps on' 'tps off' tps CPU hits/txn 'all rounds'
for path in "${paths[@]}"; do
    for clients in 1 32; do
        disable ''; rate "$path" "$clients" > /dev/null
        before=$(hits "$path")
        for _ in $(seq "${ROUNDS:-5}"); do
            for disabled in '' "$path"; do disable "$disabled"; prepare "$path"; rate "$path" "$clients"; done
            echo
        done | awk '{ printf "%.2f %s %s %.2f\n", $1 / $3, $1, $3, ($4 / $3) / ($2 / $1) }' > "$work/rounds"
        read -r ratio on off _ < <(middle < "$work/rounds")
        cpu=$(cut -d ' ' -f 4 "$work/rounds" | middle)
        each=$(awk -v hits=$(($(hits "$path") - before)) -v s="$seconds" '{ n += $2 * s } END { print hits / n }' "$work/rounds")
        printf '%-20s %-9s %8d %10.0f %10.0f %7.2f %7.2f %10.2f  %s\n' "$path" "${workloads[$path]}" "$clients" "$on" "$off" "$ratio" "$cpu" "$each" "$(cut -d ' ' -f 1 "$work/rounds" | xargs)"
    done
done
