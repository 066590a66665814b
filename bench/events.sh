#!/usr/bin/env bash
# Measures 25 aggregations over one wide table of events against PostgreSQL 15 (tuned, two workers) and DuckDB (two threads) in the same
# run, warm, the least time of several runs; then ours again while 1 % of the rows change every second.
#   bench/events.sh BINARY [rows, 2000000] [runs, 3]
set -euo pipefail
binary=$1 rows=${2:-2000000} runs=${3:-3} here=$(dirname "$(realpath "$0")")
work=$(mktemp -d /tmp/aerolith-events.XXXXXX)
. "$here/duckdb.sh"

columns='happened timestamp, day date, visitor bigint, site int, region int, width smallint, mobile boolean, browser text, phrase text, url text,
    millis int, price numeric(10, 2)'
duckdb > /dev/null <<TEXT
CREATE MACRO draw(id, what, count) AS (hash(hash(id, what)) % count)::INT;
CREATE MACRO skewed(id, what, count) AS (pow(count, draw(id, what, 1000000) / 1e6))::INT;
CREATE TABLE event (id bigint, $columns);
INSERT INTO event SELECT id, TIMESTAMP '2024-01-01' + to_seconds(id) AS happened, happened::DATE, draw(id, 1, $((rows / 10))) * 1000003::BIGINT,
    skewed(id, 2, 1000), skewed(id, 3, 200), 320 + 160 * draw(id, 4, 12), draw(id, 5, 3) = 0, 'browser ' || skewed(id, 6, 20),
    CASE WHEN draw(id, 7, 8) = 0 THEN 'how to find thing ' || skewed(id, 8, 50000) ELSE '' END,
    'https://site' || skewed(id, 2, 1000) || '.example/' || ['news', 'shop', 'search', 'mail'][1 + draw(id, 9, 4)] || '/' || skewed(id, 10, 300),
    skewed(id, 11, 10000), draw(id, 12, 100000) * 0.01
FROM range($rows) t(id);
COPY event TO '$work/event.tsv' (DELIMITER '\t', QUOTE '', HEADER false);
TEXT
for server in pg ours; do
    sql $server -c "CREATE TABLE event (id bigint PRIMARY KEY, $columns)" -c "\copy event FROM '$work/event.tsv'" -c 'ANALYZE event'
done
sql pg -c VACUUM
each_query() { while IFS=: read -r -u 3 name query; do "$@" "$name" "$query;"; done 3< <(grep -v '^--' "$here/events.sql"); }
text_of() { echo "$2"; }
each_query text_of | warm_up event
begin_comparison
each_query compare_three
end_comparison

echo "\set id random(0, $((rows - 101)))
UPDATE event SET millis = millis + 1 WHERE id >= :id AND id < :id + 100;" > "$work/change.sql"
pgbench -h "${host[ours]}" -p "${port[ours]}" -U postgres -n -T 300 -R $((rows / 10000)) -M prepared -f "$work/change.sql" postgres > /dev/null 2>&1 &
writer=$!
sleep 10
time_ours() { timed ours "$2"; }
each_query time_ours | paste - "$work/times" |
    awk -F '\t' '{ logs += log($1 / $3) } END { printf "while 1 %% of the rows change every second: %.2f times as long (geometric mean)\n", exp(logs / NR) }'
kill $writer
