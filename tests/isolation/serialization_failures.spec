# Which SERIALIZABLE transaction fails, at which statement, and with which error.
setup
  CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE, n int)
  CREATE TABLE late (n int UNIQUE DEFERRABLE)
  CREATE TABLE other (n int)
  INSERT INTO t VALUES (1, 1, 0), (2, 2, 0)
session a
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  a_read: SELECT sum(n) FROM t
  a_insert: INSERT INTO t VALUES (3, 3, 0)
  a_update: UPDATE t SET n = 1 WHERE id = 1
  a_upsert: INSERT INTO t VALUES (1, 1, 0) ON CONFLICT (id) DO UPDATE SET n = 1
  a_late: INSERT INTO late SELECT count(*) FROM late
  a_rekey: UPDATE t SET u = 3 WHERE id = 1
  a_commit: COMMIT
session b
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  b_read: SELECT sum(n) FROM t
  b_same_id: INSERT INTO t VALUES (3, 4, 0)
  b_same_u: INSERT INTO t VALUES (4, 3, 0)
  b_late: INSERT INTO late SELECT count(*) FROM late
  b_old_id: INSERT INTO t VALUES (1, 4, 0)
  b_old_u: INSERT INTO t VALUES (4, 1, 0)
  b_many_rows: INSERT INTO other SELECT generate_series(1, 300)
  b_handled: DO 'BEGIN INSERT INTO t VALUES (3, 4, 0); EXCEPTION WHEN unique_violation THEN END'
  b_update: UPDATE t SET n = 1 WHERE id = 2
  b_commit: COMMIT
session c
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY
  c_read: SELECT sum(n) FROM t
  c_commit: COMMIT
session d
  d_many_commits: DO 'BEGIN FOR i IN 1..70 LOOP INSERT INTO other VALUES (i); COMMIT; END LOOP; END'

# A key that was seen to be free is not reported as a duplicate.
permutation a_read b_read a_insert b_same_id a_commit
----
a_read: (0)
b_read: (0)
a_insert: INSERT 0 1
b_same_id: waits
a_commit: COMMIT
b_same_id: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation a_read b_read a_insert a_commit b_same_u
----
a_read: (0)
b_read: (0)
a_insert: INSERT 0 1
a_commit: COMMIT
b_same_u: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation a_read b_read a_insert a_commit b_handled
----
a_read: (0)
b_read: (0)
a_insert: INSERT 0 1
a_commit: COMMIT
b_handled: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation a_read a_insert b_same_id a_commit
----
a_read: (0)
a_insert: INSERT 0 1
b_same_id: waits
a_commit: COMMIT
b_same_id: ERROR 23505 duplicate key value violates unique constraint "t_pkey"

# A transaction that can no longer commit fails at its write.
permutation a_read b_read a_update a_commit b_update b_commit
----
a_read: (0)
b_read: (0)
a_update: UPDATE 1
a_commit: COMMIT
b_update: ERROR 40001 could not serialize access due to read/write dependencies among transactions
b_commit: ROLLBACK

# The pivot fails, and the reader commits.
permutation b_read b_update a_update a_commit c_read b_commit c_commit
----
b_read: (0)
b_update: UPDATE 1
a_update: UPDATE 1
a_commit: COMMIT
c_read: (1)
b_commit: ERROR 40001 could not serialize access due to read/write dependencies among transactions
c_commit: COMMIT

# A key that the snapshot has is a duplicate, even if its row has changed since.
permutation b_read a_upsert a_commit b_old_id
----
b_read: (0)
a_upsert: INSERT 0 1
a_commit: COMMIT
b_old_id: ERROR 23505 duplicate key value violates unique constraint "t_pkey"

permutation b_read a_upsert a_commit b_old_u
----
b_read: (0)
a_upsert: INSERT 0 1
a_commit: COMMIT
b_old_u: ERROR 23505 duplicate key value violates unique constraint "t_u_key"

# The row is old, but its key was seen to be free.
permutation a_read b_read a_rekey a_commit b_same_u
----
a_read: (0)
b_read: (0)
a_rekey: UPDATE 1
a_commit: COMMIT
b_same_u: ERROR 40001 could not serialize access due to read/write dependencies among transactions

# The error depends on neither the size nor the age of the transaction.
permutation a_read b_read b_many_rows a_insert a_commit b_same_id
----
a_read: (0)
b_read: (0)
b_many_rows: INSERT 0 300
a_insert: INSERT 0 1
a_commit: COMMIT
b_same_id: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation a_read b_read a_insert a_commit d_many_commits b_same_id
----
a_read: (0)
b_read: (0)
a_insert: INSERT 0 1
a_commit: COMMIT
d_many_commits: DO
b_same_id: ERROR 40001 could not serialize access due to read/write dependencies among transactions

# A deferrable key that was seen to be free is not reported as a duplicate either.
permutation b_read a_late a_commit b_late
----
b_read: (0)
a_late: INSERT 0 1
a_commit: COMMIT
b_late: ERROR 40001 could not serialize access due to read/write dependencies among transactions
