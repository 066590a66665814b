# Rows of children are locked, waited for and looked at again as those of one table are.
setup
  CREATE TABLE job (id int, done bool DEFAULT false)
  CREATE TABLE urgent (why text, done bool, id int)
  ALTER TABLE urgent INHERIT job
  INSERT INTO job VALUES (1)
  INSERT INTO urgent VALUES ('x', false, 2), ('y', false, 3)
session a
  setup: BEGIN
  a_take: SELECT id FROM job ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED
  a_finish: UPDATE job SET done = true WHERE id = 2
  a_child: CREATE TABLE late () INHERITS (job)
  a_commit: COMMIT
session b
  b_take: SELECT id FROM job ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED
  b_lock: SELECT id FROM job WHERE NOT done ORDER BY id FOR UPDATE
  b_delete: DELETE FROM job WHERE NOT done RETURNING id
  b_alter: ALTER TABLE job ADD COLUMN n int
  b_read: SELECT count(n) FROM late
permutation a_take b_take a_commit
----
a_take: (1)
b_take: (2)
a_commit: COMMIT

permutation a_finish b_lock a_commit
----
a_finish: UPDATE 1
b_lock: waits
a_commit: COMMIT
b_lock: (1) (3)

permutation a_finish b_delete a_commit
----
a_finish: UPDATE 1
b_delete: waits
a_commit: COMMIT
b_delete: (1) (3)

permutation a_child b_alter a_commit b_read
----
a_child: CREATE TABLE
b_alter: waits
a_commit: COMMIT
b_alter: ALTER TABLE
b_read: (0)
