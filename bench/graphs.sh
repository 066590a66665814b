#!/usr/bin/env bash
# Measures shortest paths in a random graph with ten edges for each vertex: GRAPH_TABLE beside PostgreSQL's WITH RECURSIVE.
#   bench/graphs.sh BINARY [edges, 1000000] [nodes, 1]
set -euo pipefail
binary=$1 edges=${2:-1000000} nodes=${3:-1}
vertices=$((edges / 10))
work=$(mktemp -d /tmp/aerolith-graphs.XXXXXX)
pg_options='-c jit=off -c work_mem=64MB'
. "$(dirname "$0")/servers.sh"
restart_as_cluster "$nodes"

# measure <name> <runs> <our query> <PostgreSQL's query>: @s and @t stand for random vertices. The results must be equal.
measure() {
    local server start figures=()
    local -A query=([ours]=$3 [pg]=$4)
    for server in ours pg; do
        awk -v query="${query[$server]//$'\n'/ }" -v runs="$2" -v vertices="$vertices" 'BEGIN { srand(1); while (runs--) {
            text = query; gsub(/@s/, int(rand() * vertices), text); gsub(/@t/, int(rand() * vertices), text); print text ";" } }' > "$work/queries.sql"
        start=$EPOCHREALTIME
        sql $server -f "$work/queries.sql" > "$work/$server.rows"
        figures+=("$start" "$EPOCHREALTIME")
    done
    cmp "$work/ours.rows" "$work/pg.rows"
    awk -v name="$1" -v runs="$2" '{ ours = ($2 - $1) * 1000 / runs; pg = ($4 - $3) * 1000 / runs
        printf "%-36s %9.1f %11.1f  x %6.1f\n", name, ours, pg, pg / ours }' <<< "${figures[*]}"
}

for server in ours pg; do
    sql $server -c 'CREATE TABLE spot (id int PRIMARY KEY); CREATE TABLE road (a int, lane int, b int, PRIMARY KEY (a, b, lane))' \
        -c "INSERT INTO spot SELECT generate_series(0, $vertices - 1)" \
        -c "INSERT INTO road SELECT n / 10, n % 10, abs(hashint4(n)::bigint) % $vertices FROM generate_series(0, $edges - 1) n" \
        -c 'CREATE INDEX road_backwards ON road (b, a)' -c 'VACUUM ANALYZE'
done
sql ours -c 'CREATE PROPERTY GRAPH map VERTEX TABLES (spot)
             EDGE TABLES (road SOURCE KEY (a) REFERENCES spot DESTINATION KEY (b) REFERENCES spot)'

# PostgreSQL's fastest forms: LIMIT ends the search at the target, and the second query visits each vertex once.
pair=('SELECT * FROM GRAPH_TABLE (map MATCH ANY SHORTEST (x WHERE x.id = @s)-[r]->{0,9}(y WHERE y.id = @t) COLUMNS (count(r)))'
      'WITH RECURSIVE w(id, n) AS (SELECT @s, 0 UNION SELECT b, n + 1 FROM w JOIN road ON a = id WHERE n < 9)
       SELECT n FROM w WHERE id = @t LIMIT 1')
all=('SELECT n, count(*) FROM GRAPH_TABLE (map MATCH ANY SHORTEST (x WHERE x.id = @s)-[r]->*() COLUMNS (count(r) AS n)) GROUP BY 1 ORDER BY 1'
     'WITH RECURSIVE w(n, level, seen) AS (SELECT 0, ARRAY[@s], ARRAY[@s] UNION ALL
        SELECT n + 1, found, seen || found FROM w, LATERAL (SELECT array_agg(b) found FROM (
          SELECT b FROM unnest(level) id JOIN road ON a = id EXCEPT SELECT unnest(seen)) f) f WHERE found IS NOT NULL)
      SELECT n, cardinality(level) FROM w')
usual='WITH RECURSIVE w(id, n) AS (SELECT @s, 0 UNION SELECT b, n + 1 FROM w JOIN road ON a = id WHERE n < 9)
       SELECT n, count(*) FROM (SELECT min(n) n FROM w GROUP BY id) s GROUP BY 1 ORDER BY 1'
printf '%-36s %9s %11s\n' 'elapsed milliseconds for one query' ours PostgreSQL
for run in 1 2; do
    measure "between two vertices, run $run" 20 "${pair[@]}"
    measure "to all vertices, run $run" 2 "${all[@]}"
done
measure 'to all vertices, with min(depth)' 1 "${all[0]}" "$usual"
for server in ours pg; do sql $server -c 'DROP INDEX road_backwards'; done
measure 'between two, without the 2nd index' 20 "${pair[@]}"
