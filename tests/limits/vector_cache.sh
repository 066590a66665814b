#!/bin/bash
# Checks the cache of vector indexes during concurrent writes, after bulk loads and restores, and without enough memory.
# The local server of libpq's environment must have a memory limit of 384 MB.
set -euo pipefail
export PGOPTIONS=-caerolith.announced_version=15  # for pg_dump 15
. "$(dirname "$0")/../harness/timing.sh"
tools=/usr/lib/postgresql/15/bin
sql() { psql -X -Atq -v ON_ERROR_STOP=1 -c 'SET enable_seqscan = off' -c "$1" 2>&1; }
method() { sql "EXPLAIN ANALYZE $1" | sed -n 's/.*Search Method: //p'; }
passed=0 failed=0
check() {  # check <name> <expected> <actual>
    if [[ $3 == "$2" ]]; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        printf '%s\n  expected: %s\n  got: %s\n' "$1" "$2" "$3"
    fi
}

sql 'CREATE DATABASE original'
sql 'CREATE DATABASE restored'
export PGDATABASE=original
sql "CREATE SCHEMA added; CREATE EXTENSION vector SCHEMA added; ALTER DATABASE original SET search_path = public, added"
sql "CREATE TABLE items (id int PRIMARY KEY, v vector(2));
     CREATE INDEX ON items USING ivfflat (v) WITH (lists = 1); CREATE INDEX ON items USING hnsw (v vector_l1_ops) WITH (m = 8);
     INSERT INTO items SELECT n, ARRAY[n % 60, n / 60] FROM generate_series(1, 3000) n"
search="SELECT id FROM items ORDER BY v <+> '[7,7]' LIMIT 1"
check 'the graph is built in the background' graph "$(await_output graph method "$search")"
has_file() { compgen -G "$(sql 'SHOW data_directory')/vectors/*[0-9a-f]" > /dev/null; }
wait_until has_file

# With one list, a search of the ivfflat index is exact. It must agree with a table scan, also in an old snapshot.
script='\set x random(0, 59)
\set id random(1, 3000)
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT 1 / (ARRAY(SELECT id FROM items ORDER BY v <-> ARRAY[:x, 9]::vector, id LIMIT 40) =
            ARRAY(SELECT id FROM items ORDER BY (v <-> ARRAY[:x, 9]::vector) + 0, id LIMIT 40))::int;
COMMIT;
WITH free AS (SELECT id FROM items WHERE id BETWEEN :id AND :id + 60 FOR UPDATE SKIP LOCKED)
UPDATE items SET v = ARRAY[(id + :x) % 60, (id * :x) % 50] WHERE id IN (TABLE free);'
check 'searches during updates' 120/120 \
    "$("$tools/pgbench" -n -c 3 -t 40 -f <(echo "$script") | sed -n 's/.*actually processed: //p')"

"$tools/pg_dump" original | psql -X -q -v ON_ERROR_STOP=1 restored > /dev/null
definitions="SET search_path = public, added; SELECT indexdef FROM pg_indexes WHERE tablename = 'items' ORDER BY 1"
check 'restored definitions' "$(sql "$definitions")" "$(PGDATABASE=restored sql "$definitions")"
check 'a restore builds the graph' graph "$(PGDATABASE=restored PGOPTIONS='-c search_path=public,added' method "$search")"

# Each of these rows takes 16 kB in the cache.
sql 'CREATE TABLE wide (id int PRIMARY KEY, v halfvec(4000)); CREATE INDEX ON wide USING hnsw (v halfvec_l2_ops)'
load() { sql "INSERT INTO wide SELECT n, ARRAY[n % 2000, n / 2000]::halfvec || (SELECT array_fill(0, '{3998}')::halfvec) FROM generate_series($1) n"; }
nearest() { echo "SELECT id FROM wide ORDER BY v <-> (SELECT v FROM wide WHERE id = $1) LIMIT 1"; }
load 1,10
check 'a small index' 'all vectors' "$(method "$(nearest 5)")"
load 11,1020
check 'a commit that bypasses the queue' '1000 all vectors' "$(sql "$(nearest 1000)") $(method "$(nearest 1000)")"
load 1021,8500
check 'an index that does not fit' '8000 table scan' "$(sql "$(nearest 8000)") $(method "$(nearest 8000)")"

echo "$passed passed, $failed failed"
[[ $failed -eq 0 ]]
