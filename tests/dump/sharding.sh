#!/bin/bash
# Sharding, colocation and placement survive pg_dump and a restore. Needs a cluster of three nodes.
set -euo pipefail
export PGOPTIONS=-caerolith.announced_version=15  # for pg_dump 15
sql() { psql -X -q -At -v ON_ERROR_STOP=1 "$@"; }
dump() { /usr/lib/postgresql/15/bin/pg_dump "$1" | grep -vE '^(\\(un)?restrict |[0-9])'; }

sql -c "CREATE DATABASE sharded" -c "CREATE DATABASE sharded_again"
# By name, pg_dump would create and fill "items" before "orders".
sql -d sharded <<'SQL'
SELECT format('ALTER NODE %s SET (region = eu)', node) FROM aerolith.nodes \gexec
CREATE TABLE orders (id bigint PRIMARY KEY) WITH (sharding = hash, shards = 3, replicas = 1);
CREATE TABLE items (id bigint PRIMARY KEY REFERENCES orders) WITH (sharding = hash, colocated_with = orders, replicas = 1);
CREATE TABLE lines (id bigint REFERENCES orders, n int, PRIMARY KEY (id, n))
    WITH (sharding = hash, hash_columns = 1, colocated_with = orders, replicas = 1);
CREATE TABLE notes (id text PRIMARY KEY) WITH (placement = 'region=eu');
INSERT INTO orders SELECT generate_series(1, 100);
INSERT INTO items SELECT * FROM orders;
INSERT INTO lines SELECT id, generate_series(1, 3) FROM orders;
SQL
/usr/lib/postgresql/15/bin/pg_dump sharded | sql -d sharded_again >/dev/null
diff -u <(dump sharded) <(dump sharded_again)
diff -u - <(sql -d sharded_again <<'SQL'
SELECT relname, reloptions FROM pg_class WHERE relname IN ('items', 'lines', 'notes', 'orders') ORDER BY 1;
SELECT count(*), count(DISTINCT consensus_group) FROM aerolith.shards WHERE relation::text IN ('items', 'lines', 'orders');
SELECT count(*) FROM orders JOIN items USING (id);
SELECT count(*) FROM lines WHERE id = 7;
SQL
) <<'EXPECTED'
items|{sharding=hash,shards=3,colocated_with=public.orders,replicas=1}
lines|{sharding=hash,shards=3,hash_columns=1,colocated_with=public.orders,replicas=1}
notes|{placement=region=eu}
orders|{sharding=hash,shards=3,replicas=1}
9|3
100
3
EXPECTED
