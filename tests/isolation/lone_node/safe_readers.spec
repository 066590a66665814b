# A reader that may still write counts even with an older snapshot. In a cluster it has not reported its reads, because
# its snapshot is safe. Both transactions commit there, which fits the order c, b, a; see group_remote_rows_test.py.
setup
  CREATE TABLE rate (n int)
  CREATE TABLE bill (id int PRIMARY KEY, n int)
  INSERT INTO rate VALUES (1)
session a
  a_raise: BEGIN ISOLATION LEVEL SERIALIZABLE; UPDATE rate SET n = 2; COMMIT
session b
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  b_bill: INSERT INTO bill SELECT 1, n FROM rate
  b_commit: COMMIT
session c
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  c_count: SELECT count(*) FROM bill
  c_commit: COMMIT

permutation b_bill c_count a_raise b_commit c_commit
----
b_bill: INSERT 0 1
c_count: (0)
a_raise: COMMIT
b_commit: ERROR 40001 could not serialize access due to read/write dependencies among transactions
c_commit: COMMIT

permutation b_bill c_count a_raise c_commit b_commit
----
b_bill: INSERT 0 1
c_count: (0)
a_raise: COMMIT
c_commit: COMMIT
b_commit: ERROR 40001 could not serialize access due to read/write dependencies among transactions
