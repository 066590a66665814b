#!/usr/bin/env bash
# Measures the ten best documents by a bm25 index, beside PostgreSQL's GIN with ts_rank over a stored tsvector. Both rank the
# documents that have any word of the query. Then the five nearest names by trigram distance, beside PostgreSQL's GiST.
#   bench/bm25.sh BINARY [documents, 1000000] [nodes, 1]
set -euo pipefail
binary=$1 documents=${2:-1000000} nodes=${3:-1}
work=$(mktemp -d /tmp/aerolith-bm25.XXXXXX)
pg_options='-c jit=off -c maintenance_work_mem=1GB -c work_mem=64MB'
. "$(dirname "$0")/servers.sh"
restart_as_cluster "$nodes"

# 10 to 69 words of 50,000, by Zipf's law. w1 is in about 85 % of the documents, w10 in 30 %, and w1000 in 0.4 %.
awk -v n="$documents" 'BEGIN {
    srand(1)
    for (i = 1; i <= n; i++) {
        body = ""
        for (left = 10 + int(rand() * 60); left > 0; left--) body = body " w" int(exp(rand() * 10.82))
        print i "\t" substr(body, 2)
    } }' > "$work/docs.tsv"

declare -A millis
# timed <server> <statements in the file> <options of psql>: sets millis[server] to the time of one statement.
timed() {
    local start=$EPOCHREALTIME
    sql "$1" -o /dev/null "${@:3}"
    millis[$1]=$(awk -v a="$start" -v b="$EPOCHREALTIME" -v n="$2" 'BEGIN { print (b - a) * 1000 / n }')
}
report() { awk -v name="$1" -v ours="${millis[ours]}" -v pg="${millis[pg]}" 'BEGIN { printf "%-36s %10.2f %10.2f ms   x %.1f\n", name, ours, pg, pg / ours }'; }
# repeated <server> <times> <statement> [<options of psql>]: runs the statement once to warm up, and then measures it.
repeated() {
    sql "$1" -o /dev/null "${@:4}" -c "$3"
    for _ in $(seq "$2"); do echo "$3;"; done > "$work/repeated.sql"
    timed "$1" "$2" "${@:4}" -f "$work/repeated.sql"
}

printf '%-36s %10s %10s\n' "$documents documents" aerolith postgresql
sql ours -c 'CREATE EXTENSION pg_textsearch' -c 'CREATE TABLE docs (id int PRIMARY KEY, body text)'
sql pg -c "CREATE TABLE docs (id int PRIMARY KEY, body text, words tsvector GENERATED ALWAYS AS (to_tsvector('simple', body)) STORED)"
load="\\copy docs (id, body) FROM '$work/docs.tsv'"
sql pg -c "$load" -c 'CREATE INDEX ON docs USING gin (words)' -c 'VACUUM ANALYZE docs' &
sql ours -c "$load" -c "CREATE INDEX ON docs USING bm25 (body) WITH (text_config = 'simple')" -c 'ANALYZE docs'
wait $!

# Each node of a cluster stores a different part of the index, so the first and the last are measured.
ports=("${port[ours]}")
[ "$nodes" = 1 ] || ports+=($((port[ours] + nodes - 1)))
for words in w1 w10 'w2 w5' 'w10 w20 w30' 'w1 w3 w8 w25 w90 w400' 'w1000 w2000'; do
    repeated pg 2 "SELECT id FROM docs, to_tsquery('simple', '${words// / | }') q WHERE words @@ q ORDER BY ts_rank(words, q) DESC LIMIT 10"
    for each in "${ports[@]}"; do
        repeated ours 50 "SELECT id FROM docs ORDER BY body <@> '$words' LIMIT 10" -p "$each"
        report "$words"
    done
done

for server in ours pg; do
    sql $server -c 'CREATE EXTENSION pg_trgm' -c "CREATE TABLE people AS SELECT g AS id, translate(left(md5((g % 900)::text), 6) || ' ' ||
        left(md5(g::text), 8), '0123456789', 'ghilmnorst') AS name FROM generate_series(1, 20000) g" \
        -c 'CREATE INDEX ON people USING gist (name gist_trgm_ops)' -c 'ANALYZE people'
    repeated $server 50 "SELECT id FROM people ORDER BY name <-> 'cmcami cmcamils' LIMIT 5"
done
report 'five nearest of 20,000 names'
