# A uniqueness check is a read: it can close a cycle of serializable transactions.
setup
  CREATE TABLE users (id int PRIMARY KEY, mail text UNIQUE, n int)
  CREATE TABLE notes (id int)
  INSERT INTO users VALUES (1, 'x', 0)
session a
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  a_catch: DO $$ BEGIN INSERT INTO users VALUES (2, 'x', 0); EXCEPTION WHEN unique_violation THEN END $$
  a_read: SELECT count(*) FROM notes
  a_note: INSERT INTO notes VALUES (1)
  a_reuse: INSERT INTO users VALUES (2, 'x', 0); COMMIT
  a_commit: COMMIT
session b
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  b_read: SELECT count(*) FROM notes
  b_note: INSERT INTO notes VALUES (2)
  b_delete: DELETE FROM users WHERE id = 1
  b_commit: COMMIT
# PostgreSQL commits both, although no serial order has this result.
permutation a_catch a_note b_read b_delete b_commit a_commit
----
a_catch: DO
a_note: INSERT 0 1
b_read: (0)
b_delete: DELETE 1
b_commit: COMMIT
a_commit: COMMIT
---- aerolith
a_catch: DO
a_note: INSERT 0 1
b_read: (0)
b_delete: DELETE 1
b_commit: COMMIT
a_commit: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation a_read b_note b_delete b_commit a_reuse
----
a_read: (0)
b_note: INSERT 0 1
b_delete: DELETE 1
b_commit: COMMIT
a_reuse: ERROR 40001 could not serialize access due to read/write dependencies among transactions
