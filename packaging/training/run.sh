#!/usr/bin/env bash
# What the packaged program is optimised for: transactions, loads, indexes and queries over whole tables, for some minutes.
#   packaging/training/run.sh BINARY
set -euo pipefail
binary=$1 here=$(dirname "$(realpath "$0")") work=$(mktemp -d)
export PATH=$PATH:/usr/lib/postgresql/15/bin PGHOST=$work PGUSER=postgres PGDATABASE=postgres PGOPTIONS='-c work_mem=64MB'
while export PGPORT=$((10000 + RANDOM % 9000)); (: < /dev/tcp/127.0.0.1/$PGPORT) 2> /dev/null; do :; done
"$binary" start --data-dir "$work/data" --port "$PGPORT" --socket-dir "$work" --http-port 0 > "$work/log" 2>&1 &
server=$!
trap 'kill $server 2> /dev/null && tail "$work/log" >&2; wait; rm -rf "$work"' EXIT
until pg_isready -q; do kill -0 $server; sleep 0.1; done
cd "$work"
quietly() { "$@" > output 2>&1 || { tail output >&2; return 1; }; }
sql() { quietly psql -XqAt -v ON_ERROR_STOP=1 "$@"; }

echo "  transactions"
quietly pgbench -i -s 4
for clients in 1 8; do
    quietly pgbench -n -c $clients -t $((12000 / clients)) -M prepared
    quietly pgbench -n -c $clients -t $((20000 / clients)) -M prepared -S
done
for protocol in simple extended; do quietly pgbench -n -c 4 -t 500 -M $protocol; done

echo "  loads and indexes"
sql -f "$here/tables.sql"

for segments in off on; do
    echo "  queries, segments $segments"
    for table in shop item person purchase; do sql -c "ALTER TABLE $table SET (segments = $segments)"; done
    sql -f "$here/queries.sql"
done
echo "  queries, rows changed since"
sql -c 'UPDATE purchase SET amount = amount + 1 WHERE id % 200 = 0' -f "$here/queries.sql"

# The counts are written when it ends in order.
kill $server
wait $server
