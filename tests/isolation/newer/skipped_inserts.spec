# The uniqueness check of ON CONFLICT DO NOTHING is a read. Recorded from PostgreSQL 15.20; 15.18 commits both.
setup
  CREATE TABLE users (id int PRIMARY KEY, mail text UNIQUE, n int)
  CREATE TABLE notes (id int)
  INSERT INTO users VALUES (1, 'x', 0)
session a
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  a_by_id: INSERT INTO users VALUES (1, 'y', 0) ON CONFLICT DO NOTHING
  a_by_mail: INSERT INTO users VALUES (2, 'x', 0), (3, 'x', 0) ON CONFLICT (mail) DO NOTHING
  a_note: INSERT INTO notes VALUES (1)
  a_commit: COMMIT
session b
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  b_read: SELECT count(*) FROM notes
  b_delete: DELETE FROM users WHERE id = 1
  b_commit: COMMIT
permutation a_by_id a_note b_read b_delete b_commit a_commit
----
a_by_id: INSERT 0 0
a_note: INSERT 0 1
b_read: (0)
b_delete: DELETE 1
b_commit: COMMIT
a_commit: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation a_by_mail a_note b_read b_delete b_commit a_commit
----
a_by_mail: INSERT 0 0
a_note: INSERT 0 1
b_read: (0)
b_delete: DELETE 1
b_commit: COMMIT
a_commit: ERROR 40001 could not serialize access due to read/write dependencies among transactions
