#!/usr/bin/env bash
# Runs a queue, updates and DDL for an hour with --memory-limit 512MB. Prints the rate, the CPU time per transaction, the resident
# memory and the disk space of each twelfth of the time, and compares the last sixth with the third (minutes 20 to 30).
#   bench/steady.sh BINARY [minutes, 60] [nodes, 1] [transactions per second, 0: as many as possible]
set -euo pipefail
binary=$1 minutes=${2:-60} nodes=${3:-1} limit=${4:-0}
work=$(mktemp -d /tmp/aerolith-bench.XXXXXX)
our_options=(--memory-limit 512MB)
. "$(dirname "$0")/servers.sh"
restart_as_cluster "$nodes"

sql ours << 'SQL'
CREATE TABLE queue (id bigserial PRIMARY KEY, due timestamptz DEFAULT now(), payload text); CREATE INDEX ON queue (due);
INSERT INTO queue (payload) SELECT md5(g::text) FROM generate_series(1, 1000) g;
CREATE TABLE accounts (id int PRIMARY KEY, balance int, note text); CREATE INDEX ON accounts (balance);
INSERT INTO accounts SELECT g, 0, md5(g::text) FROM generate_series(1, 100000) g;
SQL
cat > "$work/queue.sql" << 'SQL'
INSERT INTO queue (payload) VALUES (repeat(md5(random()::text), 4));
DELETE FROM queue WHERE id IN (SELECT id FROM queue ORDER BY due FOR UPDATE SKIP LOCKED LIMIT 1);
SQL
cat > "$work/update.sql" << 'SQL'
\set id random(1, 100000)
UPDATE accounts SET balance = balance + 1, note = md5(random()::text) WHERE id = :id;
SQL
cat > "$work/ddl.sql" << 'SQL'
CREATE TABLE scratch_:client_id AS SELECT g AS id, md5(g::text) AS note FROM generate_series(1, 200) g;
CREATE INDEX ON scratch_:client_id (id);
ALTER TABLE scratch_:client_id ADD COLUMN n int DEFAULT 0;
DROP TABLE scratch_:client_id;
SQL

memory_and_disk() {
    for pid in "${our_pids[@]}"; do cat "/proc/$pid/status"; done | awk '/^VmRSS/ { sum += $2 } END { printf "%d ", sum / 1024 }'
    { du -sm "$work/ours" 2> /dev/null || true; } | cut -f 1
}
seconds=$((minutes * 5)) throttle=()
[ "$limit" = 0 ] || throttle=(-R "$limit")
printf '%6s %8s %14s %10s %8s\n' minute tps 'CPU us per txn' 'memory MB' 'disk MB'
for period in $(seq 12); do
    before=$(all_cpu_millis)
    for _ in $(seq 10); do sleep $((seconds / 10)); memory_and_disk; done > "$work/samples" &
    rate=$(run_pgbench ours -n -c 4 -T "$seconds" "${throttle[@]}" -f "$work/queue.sql@500" -f "$work/update.sql@499" -f "$work/ddl.sql@1" |
        awk '/^tps/ { print $3 }')
    wait $!
    awk -v minute=$((period * minutes / 12)) -v rate="$rate" -v cpu=$(($(all_cpu_millis) - before)) -v s="$seconds" '{ memory += $1; disk += $2 }
        END { printf "%6d %8.0f %14.1f %10.0f %8.0f\n", minute, rate, cpu * 1000 / (rate * s), memory / NR, disk / NR }' "$work/samples"
done | tee "$work/periods"
awk 'NR == 5 || NR == 6 { for (i = 2; i <= 5; i++) early[i] += $i } NR > 10 { for (i = 2; i <= 5; i++) late[i] += $i }
    END { printf "%6s %8.2f %14.2f %10.2f %8.2f\n", "ratio", late[2] / early[2], late[3] / early[3], late[4] / early[4], late[5] / early[5] }' "$work/periods"
