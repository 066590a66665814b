# Sourced by the benchmarks with $binary and $work, an empty folder: starts a PostgreSQL 15 and our server, and stops both and
# removes the folder at the end. Sets host and port by server (`pg`, `ours`) and our_pid. $pg_options and the array our_options may have further settings.
pg_bin=${PG_BIN:-/usr/lib/postgresql/15/bin}
as_postgres() { if [ "$(id -u)" = 0 ]; then runuser -u postgres -- "$@"; else "$@"; fi; }
free_port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
sql() { psql -h "${host[$1]}" -p "${port[$1]}" -U postgres -XqAt -v ON_ERROR_STOP=1 "${@:2}" postgres; }
run_pgbench() { pgbench -h "${host[$1]}" -p "${port[$1]}" -U postgres "${@:2}" postgres; }
middle() { sort -n | awk '{ line[NR] = $0 } END { print line[int((NR + 1) / 2)] }'; }
# rates <pgbench options>: both servers take turns for $seconds each, as a shared machine's speed drifts. The first round warms
# them up; sets tps[server] to that of the other rounds whose ratio is the median, and `rounds` to all ratios.
declare -A tps
rates() {
    local server ratios
    for _ in $(seq 0 "${ROUNDS:-5}"); do
        for server in ours pg; do run_pgbench $server -n -T "$seconds" "$@" | awk '/^tps/ { printf "%s ", $3 }'; done
        echo
    done | awk '{ printf "%.2f %s\n", $1 / $2, $0 }' > "$work/rounds"
    read -r _ 'tps[ours]' 'tps[pg]' < <(tail -n +2 "$work/rounds" | middle)
    mapfile -t ratios < <(cut -d ' ' -f 1 "$work/rounds")
    rounds="first ${ratios[0]}, then ${ratios[*]:1}"
}
our_cpu_millis() { awk -v hz="$(getconf CLK_TCK)" '{ print ($14 + $15) * 1000 / hz }' "/proc/$our_pid/stat"; }
# profile_worst <column>: the functions that take most time in the three queries whose time, the second column of $work/times, is
# the greatest multiple of that other one's. Their texts are in `queries`, by name.
declare -A queries
profile_worst() {
    local name millis
    awk -F '\t' -v other="$1" '{ print $2 / $other "\t" $1 "\t" $2 }' "$work/times" | sort -gr | sed -n 1,3p | while IFS=$'\t' read -r _ name millis; do
        printf '\nwhere the time of %s goes\n' "$name"
        for _ in $(seq $((1000 / (${millis%.*} + 1) + 1))); do echo "${queries[$name]}"; done > "$work/repeated.sql"
        perf record -q -p "$our_pid" -o "$work/profile" -- psql -h "${host[ours]}" -p "${port[ours]}" -U postgres -Xq -o /dev/null -f "$work/repeated.sql" postgres ||
            { echo 'perf may not watch the server: see kernel.perf_event_paranoid'; continue; }
        perf report -q -i "$work/profile" --stdio --sort symbol 2> /dev/null | sed -nE 's/aerolith::|\(anonymous namespace\):://g; 1,6p' | cut -c 1-140 | sed 's/ *$//'
    done
}
# DuckDB divides in floating point and does not pad texts.
rounded() { awk -F '|' -v OFS='|' '{ for (i = 1; i <= NF; i++) { sub(/ +$/, "", $i); if ($i ~ /^-?[0-9.]+$/) $i = sprintf("%.9g", $i) } print }' | sort; }

# generate_tpc <tpch or tpcds> <scale>: writes the benchmark's data and queries into $work.
generate_tpc() { "$here/generate-tpc.sh" "$1" "$2" "$work"; }

# restart_as_cluster <nodes>: replaces our server with a cluster on consecutive ports, unless <nodes> is 1. Sets the array our_pids.
restart_as_cluster() {
    our_pids=("$our_pid")
    [ "$1" -gt 1 ] || return 0
    kill "$our_pid"; wait "$our_pid" 2> /dev/null || true
    host[ours]=$work/ours/cluster port[ours]=$((20000 + RANDOM % 10000))
    "$binary" demo --nodes "$1" --data-dir "${host[ours]}" --port "${port[ours]}" -- "${our_options[@]}" > "$work/ours/log" 2>&1 &
    our_pid=$!
    for _ in $(seq 300); do sql ours -p $((port[ours] + $1 - 1)) -c 'SELECT 1' > /dev/null 2>&1 && break; sleep 0.1; done
    mapfile -t our_pids < <(pgrep -P "$our_pid")
}
all_cpu_millis() { for pid in "${our_pids[@]}"; do our_pid=$pid our_cpu_millis; done | awk '{ sum += $1 } END { print sum }'; }

"$binary" version
declare -A host=([pg]=$work/pgsock [ours]=$work/oursock) port=([pg]=$(free_port) [ours]=$(free_port))
chmod 755 "$work"; mkdir "$work/pg" "$work/pgsock" "$work/ours" "$work/oursock"
[ "$(id -u)" = 0 ] && chown postgres "$work/pg" "$work/pgsock"
as_postgres "$pg_bin/initdb" -D "$work/pg/data" -A trust -U postgres > /dev/null
as_postgres "$pg_bin/pg_ctl" -D "$work/pg/data" -w -l "$work/pg/log" -o "-p ${port[pg]} -k $work/pgsock -c listen_addresses= -c shared_buffers=1GB -c max_wal_size=4GB -c max_connections=200 ${pg_options:-}" start > /dev/null
"$binary" start --data-dir "$work/ours/data" --port "${port[ours]}" --socket-dir "$work/oursock" "${our_options[@]}" > "$work/ours/log" 2>&1 &
our_pid=$!
trap 'kill $our_pid 2>/dev/null || true; as_postgres "$pg_bin/pg_ctl" -D "$work/pg/data" -m fast stop > /dev/null 2>&1; wait 2>/dev/null; rm -rf "$work"' EXIT
for _ in $(seq 100); do sql ours -c 'SELECT 1' > /dev/null 2>&1 && break; sleep 0.1; done
