# VACUUM and ANALYZE hold no table while they wait for another.
setup
  CREATE TABLE p (n int) PARTITION BY LIST (n)
  CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1)
  CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2)
session a
  setup: BEGIN
  a_lock: LOCK p1 IN SHARE MODE
  a_drop: DROP TABLE p2
  a_commit: COMMIT
session b
  b_vacuum: VACUUM p
  b_analyze: ANALYZE p2, p1

permutation a_lock b_vacuum a_drop a_commit
----
a_lock: LOCK TABLE
b_vacuum: waits
a_drop: DROP TABLE
a_commit: COMMIT
b_vacuum: VACUUM

permutation a_lock b_analyze a_drop a_commit
----
a_lock: LOCK TABLE
b_analyze: waits
a_drop: DROP TABLE
a_commit: COMMIT
b_analyze: ANALYZE
