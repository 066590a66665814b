# Sourced in place of servers.sh, with $here and $runs too: sets both servers up for analytics, installs DuckDB into $work, and compares
# queries on all three.
pg_options="-c shared_buffers=2GB -c jit=off ${pg_options:-}"
. "$here/servers.sh"
export PGOPTIONS='-c work_mem=256MB'
npm install --silent --prefix "$work" @duckdb/node-api@2.0.0-r.1
duckdb() { (cd "$work" && node "$here/duckdb.mjs" duckdb.db "$@"); }

least_time() { awk '/^Time: / && (least == "" || $2 < least) { least = $2 } END { print least }'; }
timed() { { echo "$2"; echo '\timing on'; for _ in $(seq "$runs"); do echo "$2"; done; } | sql "$1" | least_time; }

# warm_up <table>...: builds the segments that the queries on standard input read. By default, they would be built in the
# background while the queries are timed. The queries run twice, because segments change their plans.
warm_up() {
    cat > "$work/warm_up.sql"
    { printf 'ALTER TABLE %s SET (segments = on);\n' "$@"; cat "$work/warm_up.sql"{,}; printf 'ALTER TABLE %s RESET (segments);\n' "$@"; } |
        sql ours > /dev/null
}

begin_comparison() {
    printf '\n%-34s %9s %9s %11s %8s %9s %8s\n' milliseconds aerolith 'its CPU' postgresql '' duckdb ''
    : > "$work/times"
}
print_times() {
    awk -F '\t' '{ printf "%-34s %9.1f %9.0f %11.1f   x %5.2f %7.1f   x %5.2f\n", $1, $2, $3, $4, $4 / $2, $5, $5 / $2 }'
}
compare_three() {  # name, query with its semicolon
    local answer ours before cpu
    queries[$1]=$2
    answer=$(sql pg -c "$2" | sort)
    [ "$(sql ours -c "$2" | sort)" = "$answer" ] || { echo "$1: not PostgreSQL's rows"; exit 1; }
    [ "$(duckdb <<<"$2" | rounded)" = "$(rounded <<<"$answer")" ] || { echo "$1: DuckDB has other rows"; exit 1; }
    before=$(our_cpu_millis) ours=$(timed ours "$2") cpu=$((($(our_cpu_millis) - before) / (runs + 1)))
    printf '%s\t%s\t%s\t%s\t%s\n' "$1" "$ours" "$cpu" "$(timed pg "$2")" "$(duckdb "$runs" <<<"$2" | least_time)" | tee -a "$work/times" | print_times
}
end_comparison() {
    awk -F '\t' -v OFS='\t' '{ for (i = 2; i <= 5; i++) { sum[i] += $i; logs[i] += log($i > 0 ? $i : 1) } }
        END { print "total", sum[2], sum[3], sum[4], sum[5]
              print "geometric mean", exp(logs[2] / NR), exp(logs[3] / NR), exp(logs[4] / NR), exp(logs[5] / NR) }' "$work/times" | print_times
    profile_worst 5
}
