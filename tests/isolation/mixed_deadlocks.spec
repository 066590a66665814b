# Cycles of row, table and advisory locks. The request that closes the cycle fails, unless a queue can be reordered.
setup
  CREATE TABLE t (id int PRIMARY KEY, n int)
  CREATE TABLE u (id int)
  INSERT INTO t VALUES (1, 0), (2, 0)
session a
  setup: BEGIN
  a_checks: SET LOCAL deadlock_timeout = '10ms'
  a_reads: SELECT FROM u
  a_advisory: SELECT 1 FROM pg_advisory_xact_lock(1)
  a_one: UPDATE t SET n = 1 WHERE id = 1
  a_two: UPDATE t SET n = 1 WHERE id = 2
  a_commit: COMMIT
session b
  setup: BEGIN
  b_checks: SET LOCAL deadlock_timeout = '10ms'
  b_one: UPDATE t SET n = 2 WHERE id = 1
  b_reads: SELECT FROM u
  b_locks: LOCK TABLE u
  b_advisory: SELECT 1 FROM pg_advisory_xact_lock(1)
  b_commit: COMMIT
session c
  setup: BEGIN
  c_locks: LOCK TABLE u
  c_one: UPDATE t SET n = 3 WHERE id = 1
  c_two: UPDATE t SET n = 3 WHERE id = 2
  c_commit: COMMIT

permutation b_checks a_reads b_one a_one b_locks a_commit
----
b_checks: SET
a_reads: no rows
b_one: UPDATE 1
a_one: waits
b_locks: ERROR 40P01 deadlock detected
a_one: UPDATE 1
a_commit: COMMIT

permutation a_checks a_reads b_one b_locks a_one b_commit
----
a_checks: SET
a_reads: no rows
b_one: UPDATE 1
b_locks: waits
a_one: ERROR 40P01 deadlock detected
b_locks: LOCK TABLE
b_commit: COMMIT

permutation b_checks a_advisory b_one c_two a_two c_one b_advisory c_commit a_commit
----
b_checks: SET
a_advisory: (1)
b_one: UPDATE 1
c_two: UPDATE 1
a_two: waits
c_one: waits
b_advisory: ERROR 40P01 deadlock detected
c_one: UPDATE 1
c_commit: COMMIT
a_two: UPDATE 1
a_commit: COMMIT

permutation b_checks a_reads b_one c_locks a_one b_reads b_commit a_commit c_commit
----
b_checks: SET
a_reads: no rows
b_one: UPDATE 1
c_locks: waits
a_one: waits
b_reads: no rows
b_commit: COMMIT
a_one: UPDATE 1
a_commit: COMMIT
c_locks: LOCK TABLE
c_commit: COMMIT

permutation a_checks a_reads b_one c_locks b_reads a_one b_commit a_commit c_commit
----
a_checks: SET
a_reads: no rows
b_one: UPDATE 1
c_locks: waits
b_reads: waits
a_one: waits
b_reads: no rows
b_commit: COMMIT
a_one: UPDATE 1
a_commit: COMMIT
c_locks: LOCK TABLE
c_commit: COMMIT
