#!/usr/bin/env bash
# Indexes with user-defined operator classes and access methods survive a dump and a copy of the database.
set -euo pipefail
export PGOPTIONS=-caerolith.announced_version=15  # for pg_dump 15
sql() { psql -XqAt -v ON_ERROR_STOP=1 "$@"; }
dump() { pg_dump "$1" | grep -vE '^\\(un)?restrict'; }

sql -c 'CREATE DATABASE source' -c 'CREATE DATABASE restored'
sql -d source <<'SQL'
CREATE FUNCTION abs_cmp(int, int) RETURNS int IMMUTABLE RETURN abs($1) - abs($2);
CREATE FUNCTION abs_eq(int, int) RETURNS bool IMMUTABLE RETURN abs($1) = abs($2);
CREATE OPERATOR |=| (leftarg = int, rightarg = int, function = abs_eq);
CREATE OPERATOR CLASS abs_ops FOR TYPE int USING btree AS OPERATOR 3 |=|, FUNCTION 1 abs_cmp;
CREATE OPERATOR CLASS joined_ops FOR TYPE int USING btree FAMILY bool_ops AS OPERATOR 3 |=|, FUNCTION 1 abs_cmp;
CREATE TYPE absrange AS RANGE (subtype = int, subtype_opclass = abs_ops);
CREATE ACCESS METHOD "Gist" TYPE INDEX HANDLER gisthandler;
CREATE OPERATOR CLASS box_ops DEFAULT FOR TYPE box USING "Gist" AS OPERATOR 3 &&,
    OPERATOR 15 <-> (box, point) FOR ORDER BY float_ops, FUNCTION 1 gist_box_consistent, FUNCTION 2 gist_box_union,
    FUNCTION 5 gist_box_penalty, FUNCTION 6 gist_box_picksplit, FUNCTION 7 gist_box_same, FUNCTION 8 gist_box_distance;
CREATE OPERATOR CLASS trie_ops FOR TYPE text USING spgist AS OPERATOR 3 =, FUNCTION 1 spg_text_config,
    FUNCTION 2 spg_text_choose, FUNCTION 3 spg_text_picksplit, FUNCTION 4 spg_text_inner_consistent,
    FUNCTION 5 spg_text_leaf_consistent;
CREATE OPERATOR CLASS _uuid_ops DEFAULT FOR TYPE uuid[] USING gin AS OPERATOR 1 && (anyarray, anyarray),
    FUNCTION 1 uuid_cmp, FUNCTION 2 ginarrayextract(anyarray, internal, internal), FUNCTION 3 ginqueryarrayextract,
    FUNCTION 4 ginarrayconsistent, STORAGE uuid;
CREATE OPERATOR CLASS span_ops FOR TYPE int USING brin AS OPERATOR 1 <, OPERATOR 5 >, FUNCTION 1 brin_minmax_opcinfo,
    FUNCTION 2 brin_minmax_add_value, FUNCTION 3 brin_minmax_consistent, FUNCTION 4 brin_minmax_union;
CREATE TABLE t (r absrange PRIMARY KEY, k int, parent int, b box, s text, ids uuid[], EXCLUDE USING "Gist" (b WITH &&));
CREATE UNIQUE INDEX ON t (k joined_ops);
CREATE INDEX ON t USING "Gist" (b);
CREATE INDEX ON t USING spgist (s trie_ops);
CREATE INDEX ON t USING gin (ids);
CREATE EXTENSION bloom;
CREATE OPERATOR CLASS bits_ops FOR TYPE int USING bloom AS OPERATOR 1 =, FUNCTION 1 hashint4;
ALTER OPERATOR FAMILY abs_ops USING btree ADD FUNCTION 3 (int, int) in_range(int, int, int, bool, bool);
CREATE INDEX ON t USING bloom (k bits_ops);
CREATE INDEX ON t USING brin (k span_ops);
ALTER TABLE t ADD FOREIGN KEY (parent) REFERENCES t (k);
INSERT INTO t VALUES ('[1,2)', 1, -2), ('[1,3)', 2, -1);
SQL
first=$(dump source)
for text in 'FOR ORDER BY pg_catalog.float_ops' 'FAMILY pg_catalog.bool_ops' 'ON public.t USING "Gist" (b)'; do
    grep -qF "$text" <<<"$first"
done
sql -d restored <<<"$first" >/dev/null
sql -c 'CREATE DATABASE copied TEMPLATE source'
for database in restored copied; do
    diff -B <(echo "$first") <(dump $database)
    added=$(sql -d $database -c "INSERT INTO t VALUES ('[-1,2)', 5), ('[5,6)', -1), ('[7,8)', 7) ON CONFLICT DO NOTHING RETURNING k")
    [[ $added == 7 ]]
done
