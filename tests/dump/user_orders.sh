#!/usr/bin/env bash
# A range with a user-defined order as a bind parameter, and the objects that use such an order through a dump.
set -euo pipefail
export PGOPTIONS=-caerolith.announced_version=15  # for pg_dump 15
sql() { psql -XqAt -v ON_ERROR_STOP=1 "$@"; }

sql <<'SQL'
CREATE TABLE factor AS SELECT 1 AS f;
CREATE FUNCTION abs_cmp(int, int) RETURNS int IMMUTABLE LANGUAGE plpgsql
    AS 'BEGIN RETURN coalesce((SELECT f FROM public.factor), 1) * (abs($1) - abs($2)); END';
CREATE FUNCTION abs_eq(int, int) RETURNS bool IMMUTABLE RETURN abs($1) = abs($2);
CREATE FUNCTION abs_gt(int, int) RETURNS bool IMMUTABLE RETURN abs($1) > abs($2);
CREATE OPERATOR |=| (leftarg = int, rightarg = int, function = abs_eq, commutator = |=|);
CREATE OPERATOR |>| (leftarg = int, rightarg = int, function = abs_gt);
CREATE OPERATOR CLASS abs_ops FOR TYPE int USING btree AS OPERATOR 3 |=|, OPERATOR 5 |>|, FUNCTION 1 abs_cmp(int, int);
CREATE TYPE absrange AS RANGE (subtype = int, subtype_opclass = abs_ops);
CREATE TABLE t (k int PRIMARY KEY, r absrange, EXCLUDE (k abs_ops WITH |=|));
INSERT INTO t VALUES (1, '[1,-3)');
INSERT INTO t VALUES (-2, '[1,-4)');
INSERT INTO t VALUES (3, '[1,-5)');
CREATE VIEW v AS SELECT * FROM t ORDER BY k USING |>|;
CREATE POLICY p ON t USING (xmin IS NOT NULL);
CREATE DATABASE restored;
SQL
pgbench -n -M prepared -t 8 -D 'r=[1,-2)' -f - <<<'UPDATE t SET r = :r WHERE k = 1 AND r && :r' >/dev/null
pg_dump | sql -d restored >/dev/null
diff <(sql -d restored -c 'TABLE v') <(printf '%s\n' '3|[1,-5)' '-2|[1,-4)' '1|[1,-2)')

# Default classes, nested ranges and partition keys.
sql -c 'CREATE DATABASE classes' -c 'CREATE DATABASE classes_restored'
sed '1,/^statement ok/d' "$(dirname "$0")/../sql/pg/catalog/user_orders.inc" | sql -d classes
sql -d classes <<'SQL'
CREATE TABLE p (a int, f fraction, r absrange, n nestedrange, j jsonrange) PARTITION BY RANGE (a abs_ops, r);
CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (1, '[1,-2)') TO (-5, MAXVALUE) PARTITION BY LIST (f);
CREATE TABLE p2 PARTITION OF p1 FOR VALUES IN ('(1,2)') PARTITION BY HASH (a abs_ops, f);
CREATE TABLE p3 PARTITION OF p2 FOR VALUES WITH (modulus 1, remainder 0);
INSERT INTO p SELECT g, ROW(g, 2 * g)::fraction, absrange(1, g), nestedrange(absrange(1, g), '[-4,)'),
    jsonrange('{"k":2}', '{"k":10}') FROM unnest('{3,-3}'::int[]) g;
CREATE STATISTICS s ON f, r FROM p;
CREATE VIEW v AS SELECT DISTINCT f, n FROM p UNION SELECT f, n FROM p ORDER BY 1 DESC;
CREATE MATERIALIZED VIEW m AS SELECT count(*), rank() OVER (PARTITION BY n ORDER BY j) FROM p GROUP BY f, n, j;
SQL
dump() { pg_dump "$1" | grep -v 'restrict '; }
dump classes | sql -d classes_restored >/dev/null
diff <(dump classes) <(dump classes_restored)
diff <(sql -d classes_restored -c 'TABLE m') <(echo '2|1')

# Classes of other types, and classes with collations.
sql -c 'CREATE DATABASE keys' -c 'CREATE DATABASE keys_restored'
sed '1,/^statement ok/d' "$(dirname "$0")/../sql/pg/catalog/key_classes.inc" | sql -d keys
dump keys | sql -d keys_restored >/dev/null
diff <(dump keys | sort) <(dump keys_restored | sort)
