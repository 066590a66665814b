# A statement waits for a row, and a function that it calls changes one of its rows. That change must not silently
# replace the statement's, even if the statement has a WITH query. Only a change by a WITH query takes precedence.
setup
  CREATE TABLE t (id int PRIMARY KEY, n int)
  INSERT INTO t VALUES (1, 0), (2, 0)
  CREATE FUNCTION bump() RETURNS int LANGUAGE sql AS 'UPDATE t SET n = n + 10 WHERE id = 2 RETURNING 1'
session a
  setup: BEGIN
  a_lock: SELECT n FROM t WHERE id = 2 FOR UPDATE
  a_commit: COMMIT
session b
  b_update: WITH w AS MATERIALIZED (SELECT bump() AS k) UPDATE t SET n = k FROM w
  b_assign: WITH w AS MATERIALIZED (SELECT bump() AS k) UPDATE t SET n = (SELECT k FROM w)
  b_delete: WITH w AS MATERIALIZED (SELECT bump() AS k) DELETE FROM t USING w WHERE id >= k
  b_merge: WITH w AS MATERIALIZED (SELECT bump() AS k) MERGE INTO t USING w ON id >= k WHEN MATCHED THEN DELETE
  b_lock: WITH w AS MATERIALIZED (SELECT bump() AS k) SELECT id FROM t, w WHERE id >= k FOR UPDATE OF t
  b_both: WITH w AS (UPDATE t SET n = 5 WHERE id = 2 RETURNING 1 AS k) UPDATE t SET n = k FROM w
  b_read: SELECT * FROM t ORDER BY id
permutation a_lock b_update a_commit b_read
----
a_lock: (0)
b_update: waits
a_commit: COMMIT
b_update: ERROR 27000 tuple to be updated was already modified by an operation triggered by the current command
b_read: (1, 0) (2, 0)

permutation a_lock b_assign a_commit b_read
----
a_lock: (0)
b_assign: waits
a_commit: COMMIT
b_assign: ERROR 27000 tuple to be updated was already modified by an operation triggered by the current command
b_read: (1, 0) (2, 0)

permutation a_lock b_delete a_commit b_read
----
a_lock: (0)
b_delete: waits
a_commit: COMMIT
b_delete: ERROR 27000 tuple to be deleted was already modified by an operation triggered by the current command
b_read: (1, 0) (2, 0)

permutation a_lock b_merge a_commit b_read
----
a_lock: (0)
b_merge: waits
a_commit: COMMIT
b_merge: ERROR 27000 tuple to be updated or deleted was already modified by an operation triggered by the current command
b_read: (1, 0) (2, 0)

permutation a_lock b_lock a_commit b_read
----
a_lock: (0)
b_lock: waits
a_commit: COMMIT
b_lock: (1)
b_read: (1, 0) (2, 10)

permutation a_lock b_both a_commit b_read
----
a_lock: (0)
b_both: waits
a_commit: COMMIT
b_both: UPDATE 1
b_read: (1, 1) (2, 5)
