# A statement waits for rows of which one takes over the primary key of the other.
setup
  CREATE TABLE t (id int PRIMARY KEY, name text, n int)
  INSERT INTO t VALUES (1, 'x', 0), (2, 'y', 0)
levels read committed
session a
  a_shift: BEGIN; UPDATE t SET id = 3 WHERE id = 2; UPDATE t SET id = 2 WHERE id = 1
  a_commit: COMMIT
session b
  b_begin: BEGIN
  b_one: UPDATE t SET n = n + 1 WHERE name = 'x'
  b_all: UPDATE t SET n = n + 1
  b_other: UPDATE t SET n = n + 1 WHERE id = 1 OR name = 'y'
  b_read: SELECT * FROM t ORDER BY id

permutation a_shift b_one a_commit b_read
---- read committed
a_shift: UPDATE 1
b_one: waits
a_commit: COMMIT
b_one: UPDATE 1
b_read: (2, x, 1) (3, y, 0)

# The primary key identifies a row, so AerolithDB cannot follow y, and retries the statement.
permutation a_shift b_all a_commit b_read
---- read committed
a_shift: UPDATE 1
b_all: waits
a_commit: COMMIT
b_all: UPDATE 2
b_read: (2, x, 1) (3, y, 1)

# A statement in a transaction block is not retried. It must not skip y silently.
permutation a_shift b_begin b_all a_commit
---- read committed
a_shift: UPDATE 1
b_begin: BEGIN
b_all: waits
a_commit: COMMIT
b_all: UPDATE 2
---- read committed aerolith
a_shift: UPDATE 1
b_begin: BEGIN
b_all: waits
a_commit: COMMIT
b_all: ERROR 40001 could not serialize access due to concurrent update of primary keys

# The row that both keys lead to no longer matches, but y does.
permutation a_shift b_other a_commit b_read
---- read committed
a_shift: UPDATE 1
b_other: waits
a_commit: COMMIT
b_other: UPDATE 1
b_read: (2, x, 0) (3, y, 1)
