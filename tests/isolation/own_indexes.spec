# An index that a transaction builds is of the newest rows; its snapshot is older, and still shows what it did.
setup
  CREATE TABLE t (id int PRIMARY KEY, n int, m int)
  CREATE INDEX t_n ON t (n)
  INSERT INTO t SELECT i, i, i FROM generate_series(1, 300) i
session a
  setup: BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL enable_seqscan = off
  a_find: SELECT (SELECT min(id) FROM t WHERE n = 7), (SELECT min(id) FROM t WHERE m = 7)
  a_build: REINDEX INDEX t_n; CREATE INDEX ON t (m)
  a_commit: COMMIT
session b
  b_change: UPDATE t SET n = 0, m = 0 WHERE id = 7; INSERT INTO t VALUES (400, 7, 7)

permutation a_find b_change a_build a_find a_commit a_find
----
a_find: (7, 7)
b_change: INSERT 0 1
a_build: CREATE INDEX
a_find: (7, 7)
a_commit: COMMIT
a_find: (400, 400)
