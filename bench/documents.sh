#!/usr/bin/env bash
# Measures JSON documents against PostgreSQL 15 in the same run: loading documents of 1 kB, path filters and projections over all
# of them (the median of several runs, in milliseconds), and one path of one document by its key at 8 clients.
#   bench/documents.sh BINARY [documents, 100000] [runs, 5] [seconds of pgbench, 5]
# With PG_BIN, the folder of the programs of a PostgreSQL 17 or later, against that, and JSON_TABLE too.
set -euo pipefail
binary=$1 documents=${2:-100000} runs=${3:-5} seconds=${4:-5}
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
    { echo "$2;"; echo '\timing on'; for _ in $(seq "$runs"); do echo "$2;"; done; } | sql "$1" |
        awk '/^Time: / { print $2 }' | sort -n | awk '{ t[NR] = $1 } END { print t[int((NR + 1) / 2)] }'
}
measure() {  # name, query
    [ "$(sql ours -c "$2")" = "$(sql pg -c "$2")" ] || { echo "$1: different answers"; exit 1; }
    report "$1" "$(median ours "$2")" "$(median pg "$2")" ms less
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

echo "\\set id random(1, $documents)
SELECT jsonb_path_query_first(doc, '\$.items[2].price') FROM customer WHERE id = :id;" > "$work/one.sql"
declare -A tps
for server in pg ours; do
    tps[$server]=$(pgbench -h "${host[$server]}" -p "${port[$server]}" -U postgres -n -T "$seconds" -c 8 -j 1 -M prepared -f "$work/one.sql" postgres | awk '/^tps/ { print $3 }')
done
report 'one path by key, 8 clients' "${tps[ours]}" "${tps[pg]}" tps more
