# A snapshot still shows a row that another has deleted, and its transaction uses one of its keys.
setup
  CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE, n int, a int[])
  CREATE INDEX ON t (n)
  CREATE INDEX ON t USING gin (a)
  INSERT INTO t VALUES (1, 10, 100, '{100}')
session a
  setup: SET enable_seqscan = off; BEGIN ISOLATION LEVEL REPEATABLE READ
  a_key: INSERT INTO t VALUES (1, 11, 101, '{101}')
  a_unique: INSERT INTO t VALUES (2, 10, 101, '{101}')
  a_again: INSERT INTO t VALUES (1, 11, 101, '{101}') ON CONFLICT (id) DO UPDATE SET a = '{102}'
  a_delete: DELETE FROM t WHERE n = 101
  a_by_u: SELECT id, u FROM t WHERE u = 10 ORDER BY n
  a_by_either: SELECT id, u FROM t WHERE u = 10 OR a @> '{7}' ORDER BY n
  a_by_n: SELECT count(*) FROM t WHERE n = 100 AND u + 0 = 11
  a_by_old_u: SELECT count(*) FROM t WHERE u = 10 AND n + 0 = 101
  a_by_a: SELECT count(*) FROM t WHERE a @> '{100}' AND u + 0 = 11
  a_once: SELECT count(*) FROM t WHERE n <= 101 AND u + 0 = 11
session b
  b_delete: DELETE FROM t

# The new row is found once, and not by what the old one had.
permutation a_by_u b_delete a_key a_by_n a_by_old_u a_by_a a_once a_again a_delete a_once
----
a_by_u: (1, 10)
b_delete: DELETE 1
a_key: INSERT 0 1
a_by_n: (0)
a_by_old_u: (0)
a_by_a: (0)
a_once: (1)
a_again: INSERT 0 1
a_delete: DELETE 1
a_once: (0)

# Both rows are found by their unique key.
permutation a_by_u b_delete a_unique a_by_u a_by_either
----
a_by_u: (1, 10)
b_delete: DELETE 1
a_unique: INSERT 0 1
a_by_u: (1, 10) (2, 10)
a_by_either: (1, 10) (2, 10)
