#!/usr/bin/env bash
# Measures TPC-H against PostgreSQL 15 (tuned, two workers) and DuckDB (two threads) in the same run: loading, indexes, size, and each
# of the 22 queries, warm, the least time of several runs. All three have to give the same rows. The measured DuckDB comes from npm.
# The data and the query texts come from a DuckDB with the TPC-H generator built in, which micromamba installs from conda-forge.
#   bench/tpch.sh BINARY [scale, 1] [runs, 3]
set -euo pipefail
binary=$1 scale=${2:-1} runs=${3:-3} here=$(dirname "$(realpath "$0")")
command -v micromamba > /dev/null || { echo "TPC-H is left out: it needs micromamba."; exit 0; }
work=$(mktemp -d /tmp/aerolith-tpch.XXXXXX)
pg_options='-c random_page_cost=1.1'
. "$here/duckdb.sh"

generate_tpc tpch "$scale"
tables='region nation supplier customer part partsupp orders lineitem'
{
    tr '\n' ' ' < "$here/tpch/schema.sql" | sed -E 's/, +PRIMARY KEY \([^)]*\)//g; s/ PRIMARY KEY//g'
    for table in $tables; do echo "COPY $table FROM '$work/$table.tsv' (DELIMITER '\t', QUOTE '', HEADER false);"; done
} | duckdb > /dev/null

printf '%-28s %10s %10s %8s\n' "TPC-H, scale $scale" aerolith postgresql
report() { awk -v name="$1" -v ours="$2" -v pg="$3" -v unit="$4" 'BEGIN { printf "%-28s %10.0f %10.0f %-2s x %.2f\n", name, ours, pg, unit, pg / ours }'; }
once() {  # name, statements
    local server
    local -A took
    for server in pg ours; do took[$server]=$(printf '\\timing on\n%s\n' "$2" | sql $server | awk '/^Time: / { sum += $2 } END { print sum }'); done
    report "$1" "${took[ours]}" "${took[pg]}" ms
}
for server in pg ours; do sql $server -f "$here/tpch/schema.sql"; done
head -n 1000000 "$work/lineitem.tsv" > "$work/some.tsv"
for key in '' ', PRIMARY KEY (l_orderkey, l_linenumber)'; do
    once "COPY 1M lineitems${key:+, with key}" "CREATE TABLE some_items (LIKE lineitem$key);
\\copy some_items FROM '$work/some.tsv'"
    for server in pg ours; do sql $server -c 'DROP TABLE some_items'; done
done
once 'COPY FROM, with keys' "$(for table in $tables; do echo "\\copy $table FROM '$work/$table.tsv'"; done)"
once ANALYZE 'ANALYZE;'
# Else what follows a load by itself shares the cores with whichever server comes next.
sql pg -c VACUUM
for server in pg ours; do sql $server -c CHECKPOINT; done
once 'CREATE INDEX' 'CREATE INDEX ON lineitem (l_partkey, l_suppkey); CREATE INDEX ON orders (o_custkey); CREATE INDEX ON partsupp (ps_suppkey);'
once 'COPY orders TO' '\copy orders TO /dev/null'
megabytes() { sql "$1" -c CHECKPOINT -c "SELECT sum(pg_total_relation_size(name::regclass)) / 1e6 FROM string_to_table('$tables', ' ') name"; }
report 'size on disk' "$(megabytes ours)" "$(megabytes pg)" MB

cat "$work"/{1..22}.sql | warm_up $tables
begin_comparison
for number in $(seq 22); do
    compare_three "Q$number" "$(< "$work/$number.sql")"
done
end_comparison

printf '\n%-34s %9s %9s\n' 'milliseconds over a Parquet file' aerolith duckdb
duckdb <<<"COPY lineitem TO '$work/lineitem.parquet';" > /dev/null
sql ours -c 'CREATE EXTENSION file_fdw; CREATE SERVER files FOREIGN DATA WRAPPER file_fdw; CREATE SCHEMA parquet' \
    -c "IMPORT FOREIGN SCHEMA \"$work\" LIMIT TO (lineitem) FROM SERVER files INTO parquet"
while IFS=: read -r -u 3 name query; do
    theirs=${query/parquet.lineitem/\'$work/lineitem.parquet\'}
    [ "$(sql ours -c "$query" | rounded)" = "$(duckdb <<<"$theirs" | rounded)" ] || { echo "$name: DuckDB has other rows"; exit 1; }
    awk -v name="$name" -v ours="$(timed ours "$query")" -v theirs="$(duckdb "$runs" <<<"$theirs" | least_time)" \
        'BEGIN { printf "%-34s %9.1f %9.1f   x %5.2f\n", name, ours, theirs, theirs / ours }'
done 3<<'TEXT'
totals: SELECT sum(l_extendedprice), max(l_orderkey) FROM parquet.lineitem;
decimals by strings: SELECT l_returnflag, l_linestatus, sum(l_quantity), sum(l_extendedprice * (1 - l_discount)) FROM parquet.lineitem GROUP BY 1, 2;
with a condition: SELECT l_shipmode, count(*), avg(l_quantity) FROM parquet.lineitem WHERE l_shipdate < '1995-01-01' GROUP BY 1;
TEXT
