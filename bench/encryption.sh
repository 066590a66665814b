#!/usr/bin/env bash
# Measures the overhead of encryption at rest: an encrypted and a plaintext server take turns at pgbench and, if micromamba is
# installed, at TPC-H (see tpch.sh). Ratios below 1 are the cost. Further arguments are options for both servers; a small
# --cache-size and --segment-memory make them read their files.
#   bench/encryption.sh BINARY [seconds per round, 3] [pgbench scale, 10] [TPC-H scale, 1; 0 skips it] [options]
set -euo pipefail
binary=$1 seconds=${2:-3} scale=${3:-10} tpch_scale=${4:-1} here=$(dirname "$(realpath "$0")")
work=$(mktemp -d /tmp/aerolith-encryption.XXXXXX)
(umask 077; openssl rand -hex 32 > "$work/key")
our_options=(--master-key "file:$work/key" "${@:5}")
. "$here/servers.sh"

# The plaintext server takes PostgreSQL's place as the server `pg`.
as_postgres "$pg_bin/pg_ctl" -D "$work/pg/data" stop > /dev/null
"$binary" start --data-dir "$work/plain" --port "${port[pg]}" --socket-dir "${host[pg]}" "${@:5}" > "$work/plain.log" 2>&1 &
plain_pid=$!
trap 'kill $our_pid $plain_pid 2> /dev/null || true; wait; rm -rf "$work"' EXIT
for _ in $(seq 100); do sql pg -c 'SELECT 1' > /dev/null 2>&1 && break; sleep 0.1; done

report() {  # name, encrypted, plaintext, unit
    awk -v name="$1" -v a="$2" -v b="$3" -v unit="$4" 'BEGIN { printf "%-28s %10.0f %10.0f %-3s x %.2f\n", name, a, b, unit, unit == "ms" ? b / a : a / b }'
}
millis() {
    local start
    start=$(date +%s%3N)
    "$@" > "$work/output" 2>&1 || { cat "$work/output" >&2; return 1; }
    echo $(($(date +%s%3N) - start))
}
timed() {  # name, function, its arguments after the server
    local encrypted plain
    encrypted=$(millis "$2" ours "${@:3}")
    plain=$(millis "$2" pg "${@:3}")
    report "$1" "$encrypted" "$plain" ms
}

printf '%-28s %10s %10s\n' '' encrypted plaintext
timed 'pgbench load' run_pgbench -i -q -s "$scale"
for script in select-only tpcb-like; do
    for clients in 1 8; do
        rates -b $script -M prepared -c $clients
        report "$script, $clients clients" "${tps[ours]}" "${tps[pg]}" tps
    done
done

if [ "$tpch_scale" != 0 ] && command -v micromamba > /dev/null; then
    generate_tpc tpch "$tpch_scale"
    for table in region nation supplier customer part partsupp orders lineitem; do
        echo "\\copy $table FROM '$work/$table.tsv'"
    done > "$work/load.sql"
    timed 'TPC-H load' sql -f "$here/tpch/schema.sql" -f "$work/load.sql" -c ANALYZE \
        -c 'CREATE INDEX ON lineitem (l_partkey, l_suppkey); CREATE INDEX ON orders (o_custkey); CREATE INDEX ON partsupp (ps_suppkey)'
    for run in 1 2 3; do timed "TPC-H, 22 queries, run $run" sql --file="$work"/{1..22}.sql; done
fi

rotate() {
    sql ours -c 'SELECT aerolith.rotate_data_key()'
    while [ "$(sql ours -c 'SELECT state FROM aerolith.encryption')" = rotating ]; do sleep 0.1; done
}
echo "key rotation of $(du -smc "$work"/ours/data/*/ | awk 'END { print $1 }') MB: $(millis rotate) ms"
