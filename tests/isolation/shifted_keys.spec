# A statement waits for a row that leaves its primary key, which another row may take. It must follow the row, not the key.
setup
  CREATE TABLE t (id int PRIMARY KEY, name text, n int)
  INSERT INTO t VALUES (1, 'x', 0), (2, 'y', 0)
session a
  setup: BEGIN
  a_shift: UPDATE t SET id = 3 WHERE id = 2; UPDATE t SET id = 2 WHERE id = 1
  a_finish_swap: UPDATE t SET id = 1 WHERE id = 3
  a_away: UPDATE t SET id = 3 WHERE id = 2
  a_back: UPDATE t SET id = 2 WHERE id = 3
  a_onward: UPDATE t SET id = 4 WHERE id = 3; INSERT INTO t VALUES (3, 'y', 30)
  a_replace: DELETE FROM t WHERE id = 2; INSERT INTO t VALUES (2, 'y', 20)
  a_touch: UPDATE t SET n = n + 100
  a_save: SAVEPOINT s
  a_undo: ROLLBACK TO s
  a_lock_x: SELECT id FROM t WHERE id = 1 FOR UPDATE
  a_commit: COMMIT
session b
  setup: BEGIN
  b_strict: SET TRANSACTION ISOLATION LEVEL REPEATABLE READ
  b_all: UPDATE t SET n = n + 1
  b_y: UPDATE t SET n = n + 1 WHERE name = 'y'
  b_delete: DELETE FROM t WHERE name = 'y' RETURNING *
  b_lock: SELECT * FROM t ORDER BY name FOR UPDATE
  b_key_share: SELECT * FROM t WHERE id = 2 FOR KEY SHARE
  b_merge: MERGE INTO t USING (VALUES ('x', 8), ('y', 9)) s (name, id) ON t.name = s.name
    WHEN MATCHED THEN UPDATE SET n = n + 1 WHEN NOT MATCHED THEN INSERT VALUES (s.id, s.name, -1)
  b_read: SELECT * FROM t ORDER BY id
session c
  c_move: UPDATE t SET id = id + 1 WHERE name = 'y'
  c_delete: DELETE FROM t WHERE id = 2
  c_insert: INSERT INTO t VALUES (2, 'z', 0)
  c_touch: UPDATE t SET n = n + 100 WHERE id > 1

permutation a_shift b_all a_commit b_read
----
a_shift: UPDATE 1
b_all: waits
a_commit: COMMIT
b_all: UPDATE 2
b_read: (2, x, 1) (3, y, 1)

permutation a_shift a_touch b_y a_commit b_read
----
a_shift: UPDATE 1
a_touch: UPDATE 2
b_y: waits
a_commit: COMMIT
b_y: UPDATE 1
b_read: (2, x, 100) (3, y, 101)

permutation a_shift b_merge a_commit b_read
----
a_shift: UPDATE 1
b_merge: waits
a_commit: COMMIT
b_merge: MERGE 2
b_read: (2, x, 1) (3, y, 1)

permutation a_shift a_finish_swap b_lock a_commit
----
a_shift: UPDATE 1
a_finish_swap: UPDATE 1
b_lock: waits
a_commit: COMMIT
b_lock: (2, x, 0) (1, y, 0)

permutation a_away a_back b_y a_commit b_read
----
a_away: UPDATE 1
a_back: UPDATE 1
b_y: waits
a_commit: COMMIT
b_y: UPDATE 1
b_read: (1, x, 0) (2, y, 1)

permutation a_away a_onward b_delete a_commit b_read
----
a_away: UPDATE 1
a_onward: INSERT 0 1
b_delete: waits
a_commit: COMMIT
b_delete: (4, y, 0)
b_read: (1, x, 0) (3, y, 30)

permutation a_replace b_all a_commit b_read
----
a_replace: INSERT 0 1
b_all: waits
a_commit: COMMIT
b_all: UPDATE 1
b_read: (1, x, 1) (2, y, 20)

permutation a_replace b_merge a_commit b_read
----
a_replace: INSERT 0 1
b_merge: waits
a_commit: COMMIT
b_merge: MERGE 2
b_read: (1, x, 1) (2, y, 20) (9, y, -1)

permutation a_replace b_key_share a_commit
----
a_replace: INSERT 0 1
b_key_share: waits
a_commit: COMMIT
b_key_share: no rows

permutation a_replace b_strict b_y a_commit
----
a_replace: INSERT 0 1
b_strict: SET
b_y: waits
a_commit: COMMIT
b_y: ERROR 40001 could not serialize access due to concurrent delete

permutation a_touch a_save a_replace a_undo b_y a_commit b_read
----
a_touch: UPDATE 2
a_save: SAVEPOINT
a_replace: INSERT 0 1
a_undo: ROLLBACK
b_y: waits
a_commit: COMMIT
b_y: UPDATE 1
b_read: (1, x, 100) (2, y, 101)

# Several transactions change y and reuse its key, while the statement waits for x.
permutation a_lock_x b_lock c_touch c_move c_insert c_touch c_move a_commit
----
a_lock_x: (1)
b_lock: waits
c_touch: UPDATE 1
c_move: UPDATE 1
c_insert: INSERT 0 1
c_touch: UPDATE 2
c_move: UPDATE 1
a_commit: COMMIT
b_lock: (1, x, 0) (4, y, 200)

permutation a_lock_x b_lock c_delete c_insert c_touch a_commit
----
a_lock_x: (1)
b_lock: waits
c_delete: DELETE 1
c_insert: INSERT 0 1
c_touch: UPDATE 1
a_commit: COMMIT
b_lock: (1, x, 0)
