# An index that a transaction creates does not hide the rows of its older snapshot.
# own_new_index_serializable.spec covers SERIALIZABLE.
setup
  CREATE TABLE t (id int PRIMARY KEY, n int, m int)
  INSERT INTO t SELECT g, g, 0 FROM generate_series(1, 1000) g
  ANALYZE t
levels read committed, repeatable read
session a
  setup: BEGIN ISOLATION LEVEL $level
  a_begin: SELECT count(*) FROM t
  a_index: CREATE INDEX ON t (n)
  a_old: SELECT id, n FROM t WHERE n IN (5, 5000) ORDER BY id
  a_commit: COMMIT
session b
  b_write: UPDATE t SET n = 5000 WHERE n = 5
  b_see: SELECT id, m FROM t WHERE n IN (7, 8, 2000) ORDER BY id

permutation a_begin b_write a_index a_old a_commit b_see
---- read committed
a_begin: (1000)
b_write: UPDATE 1
a_index: CREATE INDEX
a_old: (5, 5000)
a_commit: COMMIT
b_see: (7, 0) (8, 0)
---- repeatable read
a_begin: (1000)
b_write: UPDATE 1
a_index: CREATE INDEX
a_old: (5, 5)
a_commit: COMMIT
b_see: (7, 0) (8, 0)
