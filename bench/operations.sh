#!/bin/bash
# operations.sh <aerolith> [millions of rows]: backup and restore beside PostgreSQL 15's pg_basebackup, and what statistics cost.
set -euo pipefail
binary=$(realpath "$1")
rows=$((${2:-5} * 1000000))
work=$(mktemp -d)
source "$(dirname "$0")/servers.sh"
# What the one before has left for the disk is not to count.
seconds() { sync; local began=$EPOCHREALTIME; "$@" >"$work/answer"; awk "BEGIN { printf \"%.2f\", $EPOCHREALTIME - $began }"; }
megabytes() { du -sm "$1" | cut -f1; }
row() { printf '%-28s %12s %12s\n' "$@"; }

for server in pg ours; do
    sql $server -c 'CREATE TABLE t (id bigint PRIMARY KEY, n int, at timestamptz, note text)'
    for ((first = 1; first <= rows; first += 1000000)); do
        sql $server -c "INSERT INTO t SELECT g, g % 1000, now() - g * interval '1 s', md5(g::text) || repeat(' note ' || g % 97, 10)
                        FROM generate_series($first, $first + 999999) g"
    done
    sql $server -c 'VACUUM ANALYZE t' -c CHECKPOINT
done
row "$rows rows" PostgreSQL ours

backup="BACKUP CLUSTER TO 'file://$work/backups'"
row "full backup, s" "$(seconds as_postgres "$pg_bin/pg_basebackup" -h "${host[pg]}" -p "${port[pg]}" -U postgres -c fast -D "$work/pg/backup")" \
    "$(seconds sql ours -c "$backup")"
row "its size, MB" "$(megabytes "$work/pg/backup")" "$(megabytes "$work/backups")"
sql ours -c 'UPDATE t SET n = -1 WHERE id % 100 = 0'
row "after 1 % changed, s" - "$(seconds sql ours -c "$backup")"
row "its size, MB" - "$(awk -F '|' '{ printf "%.1f", $5 / 2 ^ 20 }' "$work/answer")"
sql ours -c 'UPDATE t SET n = -2 WHERE id % 100 = 1' -c 'VACUUM t'
row "the same after VACUUM, s" - "$(seconds sql ours -c "$backup")"
row "by comparing, s" - "$(seconds sql ours -c "$backup WITH (compare)")"

restore_pg() {
    cp -a "$work/pg/backup" "$work/pg/restored"
    as_postgres "$pg_bin/pg_ctl" -D "$work/pg/restored" -w -l "$work/pg/log" -o "-p $(free_port) -k $work/pgsock -c listen_addresses=" start
}
restore_ours() {
    "$binary" start --data-dir "$work/ours/restored" --port "${port[new]}" --socket-dir "${host[new]}" --http-port 0 2>>"$work/ours/log" &
    echo $! >"$work/restored.pid"
    until sql new -c 'SELECT 1' 2>/dev/null; do sleep 0.05; done
    sql new -c "RESTORE CLUSTER FROM 'file://$work/backups'"
}
host[new]=${host[ours]} port[new]=$(free_port)
row "restore, s" "$(seconds restore_pg)" "$(seconds restore_ours)"
check='SELECT count(*), sum(n), sum(length(note)) FROM t'
restored=$(sql new -c "$check" || true)
kill "$(cat "$work/restored.pid")"
as_postgres "$pg_bin/pg_ctl" -D "$work/pg/restored" -m fast stop >/dev/null
[[ $restored == "$(sql ours -c "$check")" ]] || { echo "the restored rows differ"; exit 1; }

pgbench() { "$pg_bin/pgbench" -h "${host[ours]}" -p "${port[ours]}" -U postgres "$@" postgres 2>&1; }
tps() { pgbench -n -M prepared -c 4 -T 3 "$@" | awk '/^tps/ { printf "%d", $3 }'; }
uncounted() { PGOPTIONS='-c track_counts=off -c pg_stat_statements.track=none' tps -S; }
pgbench -iq -s 5 >/dev/null
row "select-only, per second" uncounted counted
for _ in 1 2 3; do
    row "" "$(uncounted)" "$(tps -S)"
    counted=$(tps -S)
    row "" "$(uncounted)" "$counted"
done

keep() { sql ours -c "ALTER SYSTEM SET aerolith.$1 = '$2'" -c 'SELECT pg_reload_conf()' >/dev/null; }
row "tpcb-like, per second" alone "beside backup"
backing_up="FROM aerolith.jobs WHERE kind = 'BACKUP' AND state = 'running'"
for _ in 1 2 3; do
    before=$(tps -T 5)
    (while sql ours -c "$backup WITH (full)" >/dev/null 2>&1; do :; done) &
    beside=$(tps -T 10)
    while kill -0 $! 2>/dev/null; do sql ours <<<"SELECT 'CANCEL JOB ' || job $backing_up \gexec" 2>/dev/null || true; done
    row "" $(((before + $(tps -T 5)) / 2)) "$beside"
done
keep backup_to "file://$work/backups"
row "tpcb-like, per second" unarchived archived
for _ in 1 2 3; do
    keep archive_interval 0
    unarchived=$(tps -T 6)
    keep archive_interval 2s
    until [[ $(sql ours -c "SELECT value < 2 FROM aerolith.node_metrics WHERE name = 'archive_age'") == t ]]; do sleep 1; done
    sleep 5  # not the first window, for which all rows are read
    row "" "$unarchived" "$(tps -T 6)"
done
