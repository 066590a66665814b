# A SERIALIZABLE transaction whose reads were overwritten commits, unless a third one may have to come between.
setup
  CREATE TABLE rate (n int)
  CREATE TABLE bill (id int PRIMARY KEY, n int)
  INSERT INTO rate VALUES (1)
session a
  a_raise: BEGIN ISOLATION LEVEL SERIALIZABLE; UPDATE rate SET n = 2; COMMIT
  a_bill: BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO bill VALUES (1, 0); COMMIT
session b
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  b_rate: SELECT n FROM rate
  b_bill: INSERT INTO bill SELECT 1, n FROM rate
  b_count: SELECT count(*) FROM bill
  b_caught: DO 'BEGIN INSERT INTO bill VALUES (1, 1); EXCEPTION WHEN unique_violation THEN END'
  b_commit: COMMIT
session c
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  c_read_only: SET TRANSACTION READ ONLY
  c_rate: SELECT n FROM rate
  c_count: SELECT count(*) FROM bill
  c_commit: COMMIT
  c_rollback: ROLLBACK
  c_fail: SELECT 1 / 0

permutation b_bill c_read_only c_count a_raise b_commit c_commit
----
b_bill: INSERT 0 1
c_read_only: SET
c_count: (0)
a_raise: COMMIT
b_commit: COMMIT
c_commit: COMMIT

# The reader has seen the new rate, so it must also see the bill.
permutation b_bill a_raise c_read_only c_count c_commit b_commit
----
b_bill: INSERT 0 1
a_raise: COMMIT
c_read_only: SET
c_count: (0)
c_commit: COMMIT
b_commit: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation b_bill a_raise c_read_only c_rate b_commit c_count
----
b_bill: INSERT 0 1
a_raise: COMMIT
c_read_only: SET
c_rate: (2)
b_commit: COMMIT
c_count: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation b_rate a_raise c_count b_bill c_commit
----
b_rate: (1)
a_raise: COMMIT
c_count: (0)
b_bill: ERROR 40001 could not serialize access due to read/write dependencies among transactions
c_commit: COMMIT

# An aborted reader does not count.
permutation b_rate a_raise c_count c_rollback b_bill b_commit
----
b_rate: (1)
a_raise: COMMIT
c_count: (0)
c_rollback: ROLLBACK
b_bill: INSERT 0 1
b_commit: COMMIT

permutation b_rate a_raise c_count c_fail b_bill b_commit
----
b_rate: (1)
a_raise: COMMIT
c_count: (0)
c_fail: ERROR 22012 division by zero
b_bill: INSERT 0 1
b_commit: COMMIT

# A reader that may still write counts only while it runs; see lone_node/safe_readers.spec.
permutation b_bill c_count c_commit a_raise b_commit
----
b_bill: INSERT 0 1
c_count: (0)
c_commit: COMMIT
a_raise: COMMIT
b_commit: COMMIT

permutation b_rate c_count a_raise c_commit b_bill b_commit
----
b_rate: (1)
c_count: (0)
a_raise: COMMIT
c_commit: COMMIT
b_bill: INSERT 0 1
b_commit: COMMIT

# The writer of the key has read nothing.
permutation b_count a_bill b_bill
----
b_count: (0)
a_bill: COMMIT
b_bill: ERROR 23505 duplicate key value violates unique constraint "bill_pkey"

# PostgreSQL commits a transaction that has seen the key both absent and present.
permutation b_count a_bill b_caught b_commit
----
b_count: (0)
a_bill: COMMIT
b_caught: DO
b_commit: COMMIT
---- aerolith
b_count: (0)
a_bill: COMMIT
b_caught: DO
b_commit: ERROR 40001 could not serialize access due to read/write dependencies among transactions
