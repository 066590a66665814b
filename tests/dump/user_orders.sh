#!/usr/bin/env bash
# A range with a user-defined order as a bind parameter, and the objects that use such an order through a dump.
set -euo pipefail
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
