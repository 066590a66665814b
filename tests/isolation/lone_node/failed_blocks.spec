# An error aborts a transaction block for other sessions at once, unless a savepoint lets the block continue.
setup
  CREATE TABLE t (id int PRIMARY KEY, n int)
  INSERT INTO t VALUES (1, 0), (2, 0)
  CREATE SEQUENCE published
session a
  a_update: BEGIN ISOLATION LEVEL SERIALIZABLE; UPDATE t SET n = 1 WHERE id = 1; COMMIT
  a_status: SELECT txid_status(last_value) FROM published
session b
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  b_read: SELECT sum(n) FROM t
  b_update: UPDATE t SET n = 1 WHERE id = 2; COMMIT
session c
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  c_read: SELECT setval('published', txid_current()); SELECT sum(n) FROM t
  c_savepoint: SAVEPOINT s
  c_fail: SELECT 1 / 0

permutation b_read a_update c_read c_fail a_status b_update
----
b_read: (0)
a_update: COMMIT
c_read: (1)
c_fail: ERROR 22012 division by zero
a_status: (aborted)
b_update: COMMIT

permutation b_read a_update c_read c_savepoint c_fail a_status b_update
----
b_read: (0)
a_update: COMMIT
c_read: (1)
c_savepoint: SAVEPOINT
c_fail: ERROR 22012 division by zero
a_status: (in progress)
b_update: ERROR 40001 could not serialize access due to read/write dependencies among transactions
