#!/usr/bin/env bash
# Measures JSON documents against PostgreSQL 15 in the same run: loading documents of 1 kB, path filters and projections over all
# of them (the median of several runs, in milliseconds), and one path of one document by its key at 8 clients. Then GIN
# indexes over a log of events: load, build, size, look-ups and inserts; parts of large documents; and as many texts as events, ranked.
#   bench/documents.sh BINARY [documents, 100000] [runs of a round, 5] [seconds of a round of pgbench, 3] [events, 500000]
# With PG_BIN, the folder of the programs of a PostgreSQL 17 or later, against that, and JSON_TABLE too.
set -euo pipefail
binary=$1 documents=${2:-100000} runs=${3:-5} seconds=${4:-3} events=${5:-500000}
work=$(mktemp -d /tmp/aerolith-documents.XXXXXX)
. "$(dirname "$0")/servers.sh"

awk -v n="$documents" 'BEGIN {
    for (i = 1; i <= n; i++) {
        items = ""
        for (k = 0; k < 8; k++)
            items = items sprintf("%s{\"sku\": \"item-%d\", \"price\": %d.%02d, \"count\": %d}", k ? ", " : "", (i * 31 + k) % 5000, (i * 7 + k * 13) % 500, i % 100, k + 1)
        printf "%d\t{\"id\": %d, \"name\": \"customer %d\", \"city\": \"city %d\", \"active\": %s, \"score\": %d, \"address\": {\"street\": \"%s street\", \"zip\": \"%05d\"}, \"items\": [%s], \"note\": \"%s\"}\n", \
            i, i, i, i % 1000, i % 3 ? "true" : "false", i % 997, i * 17, i % 100000, items, "some words that nobody asks for, as they are in documents, again and again, up to a kilobyte of text: lorem ipsum dolor sit amet, consectetur adipiscing elit, sed do eiusmod tempor incididunt ut labore et dolore magna aliqua, ut enim ad minim veniam, quis nostrud exercitation ullamco laboris nisi ut aliquip ex ea commodo consequat, duis aute irure dolor in reprehenderit in voluptate velit esse cillum dolore eu fugiat nulla pariatur, excepteur sint occaecat"
    }
}' > "$work/documents.tsv"

printf '%-44s %12s %12s\n' "$documents documents of $(($(wc -c < "$work/documents.tsv") / documents)) bytes" aerolith postgresql
report() { awk -v name="$1" -v ours="$2" -v pg="$3" -v unit="$4" -v faster="$5" 'BEGIN { printf "%-44s %12.1f %12.1f %s   x %.2f\n", name, ours, pg, unit, faster == "more" ? ours / pg : pg / ours }'; }

declare -A rate
for server in pg ours; do
    sql $server -c 'CREATE TABLE customer (id int PRIMARY KEY, doc jsonb)'
    start=$(date +%s.%N)
    sql $server -c "\copy customer FROM '$work/documents.tsv'"
    rate[$server]=$(awk -v a="$start" -v b="$(date +%s.%N)" -v n="$documents" 'BEGIN { print n / (b - a) }')
    sql $server -c 'VACUUM ANALYZE' > /dev/null
done
report 'COPY FROM' "${rate[ours]}" "${rate[pg]}" rows/s more

median() {
    { echo "$2;"; echo '\timing on'; for _ in $(seq "$runs"); do echo "$2;"; done; } | sql "$1" | awk '/^Time: / { print $2 }' | middle
}
measure() {  # name, query
    [ "$(sql ours -c "$2")" = "$(sql pg -c "$2")" ] || { echo "$1: different answers"; exit 1; }
    # Both warm: a table that is read much gets its column segments meanwhile.
    for server in ours pg; do run_pgbench $server -n -T 1 -f <(echo "$2") > /dev/null; done
    # In turns, as with pgbench: all runs of one server may take only some milliseconds.
    for _ in $(seq "${ROUNDS:-5}"); do echo "$(median ours "$2") $(median pg "$2")"; done | awk '{ printf "%.2f %s\n", $2 / $1, $0 }' > "$work/rounds"
    local ours pg
    read -r _ ours pg < <(middle < "$work/rounds")
    echo "$(report "$1" "$ours" "$pg" ms less)   $(cut -d ' ' -f 1 "$work/rounds" | paste -s -d ' ')"
}
measure 'filter by a member' "SELECT count(*) FROM customer WHERE doc @? '\$ ? (@.score > 900)'"
measure 'filter by elements' "SELECT count(*) FROM customer WHERE doc @? '\$.items[*] ? (@.price > 498 && @.count == 3)'"
measure 'condition on a nested member' "SELECT count(*) FROM customer WHERE doc @@ '\$.address.zip starts with \"0001\"'"
measure 'regular expression' "SELECT count(*) FROM customer WHERE doc @? '\$.name ? (@ like_regex \"99\$\")'"
measure 'projection of a member' "SELECT sum((jsonb_path_query_first(doc, '\$.score'))::int) FROM customer"
measure 'projection of elements' "SELECT sum(jsonb_array_length(jsonb_path_query_array(doc, '\$.items[*].price ? (@ > 250)'))) FROM customer"
measure 'elements as rows' "SELECT count(*), sum((item ->> 'count')::int) FROM customer, jsonb_path_query(doc, '\$.items[*]') item"
if [ "$(sql pg -c 'SHOW server_version_num')" -ge 170000 ]; then
    measure 'JSON_TABLE over an array' "SELECT count(sku), sum(price * count) FROM customer, JSON_TABLE(doc, '\$.items[*]' COLUMNS (sku text, price numeric, count int)) item"
fi

clients() {  # name, script
    echo "$2" > "$work/one.sql"
    rates -c 8 -j 1 -M prepared -f "$work/one.sql"
    echo "$(report "$1, 8 clients" "${tps[ours]}" "${tps[pg]}" tps more)   $rounds"
}
clients 'one path by key' "\\set id random(1, $documents)
SELECT jsonb_path_query_first(doc, '\$.items[2].price') FROM customer WHERE id = :id;"

awk -v n="$events" -f "$(dirname "$0")/../examples/documents/events.awk" > "$work/events.tsv"
printf '\n%-44s %12s %12s\n' "GIN, $events documents of $(($(wc -c < "$work/events.tsv") / events)) bytes" aerolith postgresql
once() {  # name, statement
    local server
    local -A took
    for server in pg ours; do took[$server]=$(sql $server -c '\timing on' -c "$2" | awk '/^Time: / { print $2 }'); done
    report "$1" "${took[ours]}" "${took[pg]}" ms less
}
megabytes() { sql "$1" -c CHECKPOINT -c "SELECT ($2) / 1e6"; }
size() { report "$1" "$(megabytes ours "$2")" "$(megabytes pg "$2")" MB less; }
for server in pg ours; do
    sql $server -c 'DROP TABLE customer' -c 'CREATE TABLE event (id bigint PRIMARY KEY, doc jsonb)' -c "CREATE SEQUENCE event_id START $((events + 1))"
done
once load "\copy event FROM '$work/events.tsv'"
for server in pg ours; do sql $server -c 'VACUUM ANALYZE event'; done
for class in jsonb_path_ops jsonb_ops; do
    for server in pg ours; do sql $server -c 'SET client_min_messages = warning' -c 'DROP INDEX IF EXISTS event_doc'; done
    once "$class: build" "CREATE INDEX event_doc ON event USING gin (doc $class)"
    size "$class: size" "pg_relation_size('event_doc')"
    size "$class: size with the table" "pg_total_relation_size('event')"
    clients "$class: ten rows" "\\set id random(0, 50020)
SELECT count(*) FROM event WHERE doc @> jsonb_build_object('user', jsonb_build_object('id', :id::int));"
    measure "$class: three common members" "SELECT count(*) FROM event WHERE doc @> '{\"kind\": \"kind 3\", \"user\": {\"country\": \"c5\", \"plan\": \"paid\"}}'"
    measure "$class: a path, 1 % of the rows" "SELECT count(*) FROM event WHERE doc @? '\$.tags[*] ? (@ == \"t77\")'"
    measure "$class: 10 % of the rows" "SELECT count(*) FROM event WHERE doc @> '{\"kind\": \"kind 3\"}'"
done
once 'jsonb_ops: INSERT of a fifth more' "INSERT INTO event SELECT -id, doc FROM event WHERE id <= $((events / 5))"
clients 'jsonb_ops: INSERT of a row' "\\set id random(1, $events)
INSERT INTO event SELECT nextval('event_id'), doc FROM event WHERE id = :id;"
PGOPTIONS='-c synchronous_commit=off' clients 'the same without a wait for the disk' "$(cat "$work/one.sql")"

printf '\n%-44s %12s %12s\n' "20 documents of 40,000 keys" aerolith postgresql
for server in pg ours; do
    sql $server -c 'CREATE TABLE large (id int PRIMARY KEY, doc jsonb)' \
        -c 'INSERT INTO large SELECT id, jsonb_object_agg(k, md5(id || k::text)) FROM generate_series(1, 20) id, generate_series(1, 40000) k GROUP BY id'
done
measure 'all of them put together' "SELECT sum(pg_column_size(doc || '{}')) > 0 FROM large"
measure 'all of them as text' "SELECT sum(length(doc::text)) FROM large"
keys='\set id random(1, 20)
\set key random(1, 40000)'
clients 'read a key' "$keys
SELECT doc ->> :key::text FROM large WHERE id = :id;"
clients 'change a key' "$keys
UPDATE large SET doc[:key::text] = to_jsonb(random()) WHERE id = :id;"

# Texts of 24 words out of 100,000, of which the n-th commonest comes about 1 / n as often as the first.
awk -v n="$events" 'BEGIN {
    srand(1)
    for (i = 1; i <= n; i++) {
        text = ""
        for (k = 1; k <= 24; k++) text = text sprintf(" w%d:%d%s", exp(rand() * log(100000)), k, k <= 4 ? "A" : "")
        print i "\t" text
    }
}' > "$work/texts.tsv"
printf '\n%-44s %12s %12s\n' "Full text, $events texts" aerolith postgresql
for server in pg ours; do
    sql $server -c 'DROP TABLE event, large' -c 'CREATE TABLE article (id bigint PRIMARY KEY, words tsvector)' \
        -c "\copy article FROM '$work/texts.tsv'" -c 'VACUUM ANALYZE article'
done
once build 'CREATE INDEX article_words ON article USING gin (words)'
size size "pg_relation_size('article_words')"
for query in w300 w20 'w5 & w9' 'w40 | w50' 'w2 <-> w3'; do
    measure "first ten of $(sql pg -c "SELECT count(*) FROM article WHERE words @@ '$query'"): $query" \
        "SELECT id FROM article WHERE words @@ '$query' ORDER BY ts_rank(words, '$query') DESC, id LIMIT 10"
done
