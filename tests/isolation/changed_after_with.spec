# After a concurrent update, a WITH query changes the row. A further change by a function makes the statement fail.
setup
  CREATE TABLE t (id int PRIMARY KEY, n int)
  INSERT INTO t VALUES (1, 0), (2, 0)
  CREATE FUNCTION bump(int) RETURNS int LANGUAGE sql AS 'UPDATE t SET n = n + 10 WHERE id = $1 RETURNING 1'
session a
  a_update: BEGIN; UPDATE t SET n = 1 WHERE id = 2
  a_commit: COMMIT
session b
  b_update: WITH w AS (UPDATE t SET n = 5 WHERE id = 2 RETURNING bump(2)) UPDATE t SET n = bump FROM w
  b_delete: WITH w AS (UPDATE t SET n = 5 WHERE id = 2 RETURNING bump(2)) DELETE FROM t USING w
  b_no_change: WITH w AS (UPDATE t SET n = bump(0) RETURNING id) DELETE FROM t WHERE (SELECT count(*) FROM w) > 0

permutation a_update b_update a_commit
----
a_update: UPDATE 1
b_update: waits
a_commit: COMMIT
b_update: ERROR 27000 tuple to be updated was already modified by an operation triggered by the current command

permutation a_update b_delete a_commit
----
a_update: UPDATE 1
b_delete: waits
a_commit: COMMIT
b_delete: ERROR 27000 tuple to be deleted was already modified by an operation triggered by the current command

permutation a_update b_no_change a_commit
----
a_update: UPDATE 1
b_no_change: waits
a_commit: COMMIT
b_no_change: DELETE 0
