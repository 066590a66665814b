# Maintenance of a TOAST table conflicts only with transactions that change out-of-line values.
setup
  CREATE TABLE t (hits int, body text)
  INSERT INTO t SELECT 0, string_agg(md5(g::text), '') FROM generate_series(1, 500) g
session a
  setup: BEGIN
  a_count: UPDATE t SET hits = hits + 1
  a_append: UPDATE t SET body = body || '.'
  a_commit: COMMIT
session b
  b_reindex: DO $$ BEGIN EXECUTE (SELECT 'REINDEX TABLE ' || reltoastrelid::regclass FROM pg_class WHERE oid = 't'::regclass); END $$

permutation a_count b_reindex a_append b_reindex a_commit
----
a_count: UPDATE 1
b_reindex: DO
a_append: UPDATE 1
b_reindex: waits
a_commit: COMMIT
b_reindex: DO
