#!/usr/bin/env bash
# Measures an hnsw index over clustered vectors: the time to build it, and the rate of searches for the ten nearest rows at the
# lowest hnsw.ef_search that reaches a recall of 0.95. Then the same with a filter that keeps 1 % of the rows, and during inserts.
#   bench/vectors.sh BINARY [vectors, 200000] [dimensions, 128] [seconds of a round of pgbench, 3] [clusters, vectors / 1000]
# With PG_BIN, the folder of the programs of a PostgreSQL that has pgvector, against that.
set -euo pipefail
binary=$1 vectors=${2:-200000} dimensions=${3:-128} seconds=${4:-3} clusters=${5:-$((${2:-200000} / 1000 + 1))}
searches=100
work=$(mktemp -d /tmp/aerolith-vectors.XXXXXX)
pg_options='-c maintenance_work_mem=2GB'  # pgvector is much slower if its graph does not fit
. "$(dirname "$0")/servers.sh"

servers=(ours)
sql ours -c 'CREATE EXTENSION vector'
if sql pg -c 'CREATE EXTENSION vector' 2> /dev/null; then servers+=(pg); else echo 'PostgreSQL has no pgvector: see PG_BIN'; fi

# Normally distributed points around normally distributed centres. The last points are the origins of the searches.
awk -v n="$vectors" -v more="$searches" -v d="$dimensions" -v clusters="$clusters" -v work="$work" '
    function normal() { return sqrt(-2 * log(1 - rand() * 0.999999)) * cos(6.2831853 * rand()) }
    BEGIN {
        srand(1)
        for (i = 0; i < clusters * d; i++) centre[i] = normal()
        for (i = 1; i <= n + more; i++) {
            first = int(rand() * clusters) * d; point = ""
            for (k = 0; k < d; k++) point = point sprintf("%s%.4f", k ? "," : "", centre[first + k] + 0.5 * normal())
            if (i <= n) printf "%d\t%d\t[%s]\n", i, int(rand() * 100), point > (work "/items.tsv")
            else print "[" point "]" > (work "/origins")
        }
    }'

declare -A value
report() {  # name, unit, and whether more or less is better; prints value[server]
    awk -v name="$1" -v unit="$2" -v better="${3:-}" -v ours="${value[ours]}" -v pg="${value[pg]:-}" 'BEGIN {
        printf "%-44s %12s %12s %s", name, ours, pg, unit
        print pg == "" || better == "" ? "" : sprintf("   x %.2f", better == "more" ? ours / pg : pg / ours) }'
}
timed() {  # name, statement
    local server start
    for server in "${servers[@]}"; do
        start=$(date +%s.%N)
        sql "$server" -c "$2"
        value[$server]=$(awk -v a="$start" -v b="$(date +%s.%N)" 'BEGIN { printf "%.2f", b - a }')
    done
    report "$1" s less
}
write_searches() {  # file, condition
    awk -v condition="$2" '{ printf "SELECT %d, id FROM items %s ORDER BY embedding <-> \047%s\047 LIMIT 10;\n", NR, condition, $0 }' "$work/origins" > "$work/$1.sql"
    sql ours -f "$work/$1.sql" | sort > "$work/$1.exact"
}

printf '%-44s %12s %12s\n' "$vectors vectors of $dimensions dimensions" aerolith postgresql
for server in "${servers[@]}"; do sql "$server" -c "CREATE TABLE items (id int PRIMARY KEY, kind int, embedding vector($dimensions))"; done
timed 'COPY FROM' "\\copy items FROM '$work/items.tsv'"
for server in "${servers[@]}"; do sql "$server" -c 'VACUUM ANALYZE'; done
write_searches all ''
write_searches filtered 'WHERE kind = 7'
timed 'CREATE INDEX' 'CREATE INDEX ON items USING hnsw (embedding vector_l2_ops)'

declare -A width recall
options() { echo "-c hnsw.ef_search=${width[$1]} -c hnsw.iterative_scan=relaxed_order"; }
tune() {  # file: sets width and recall
    local server ef
    for server in "${servers[@]}"; do
        for ef in 10 15 20 25 30 40 50 60 80 100 150 200 400 1000; do
            width[$server]=$ef
            recall[$server]=$(PGOPTIONS=$(options "$server") sql "$server" -f "$work/$1.sql" | sort | comm -12 - "$work/$1.exact" |
                awk -v all="$(wc -l < "$work/$1.exact")" 'END { printf "%.3f", NR / all }')
            awk -v recall="${recall[$server]}" 'BEGIN { exit recall < 0.95 }' && break
        done
    done
}
# A transaction of pgbench is all searches. The servers take turns, and the median of each counts.
measure() {  # name, file
    local server
    rm -f "$work"/rates.*
    for _ in $(seq "${ROUNDS:-5}"); do
        for server in "${servers[@]}"; do
            PGOPTIONS=$(options "$server") run_pgbench "$server" -n -T "$seconds" -f "$work/$2.sql" |
                awk -v searches="$searches" '/^tps/ { printf "%.0f\n", $3 * searches }' >> "$work/rates.$server"
        done
    done
    for server in "${servers[@]}"; do value[$server]=$(middle < "$work/rates.$server"); done
    report "$1" searches/s more
}
tune_and_measure() {  # name, file
    local server
    tune "$2"
    measure "$@"
    for server in "${servers[@]}"; do value[$server]=${recall[$server]}; done
    report '  recall' ''
    for server in "${servers[@]}"; do value[$server]=${width[$server]}; done
    report '  hnsw.ef_search' ''
}
tune_and_measure 'ten nearest of 1 % of the rows' filtered
tune_and_measure 'ten nearest' all

cat > "$work/insert.sql" <<SQL
\\set source random(1, $vectors)
\\set id random($((vectors + 1)), 2000000000)
INSERT INTO items SELECT :id, kind, embedding FROM items WHERE id = :source ON CONFLICT DO NOTHING;
SQL
writers=()
for server in "${servers[@]}"; do
    run_pgbench "$server" -n -R 100 -T $((seconds * ${ROUNDS:-5} * ${#servers[@]})) -f "$work/insert.sql" > /dev/null &
    writers+=($!)
done
measure 'ten nearest, during 100 inserts a second' all
wait "${writers[@]}"
