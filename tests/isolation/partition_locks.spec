# A statement does not wait for a partition that it prunes.
setup
  CREATE TABLE p (k int, n int) PARTITION BY LIST (k)
  CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1)
  CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2)
session a
  setup: BEGIN
  a_truncate: TRUNCATE p1
  a_commit: COMMIT
session b
  b_insert: INSERT INTO p VALUES (2, 0)
  b_update: UPDATE p SET n = 1 WHERE k = 2
  b_read: SELECT n FROM p WHERE k >= 2
  b_all: SELECT n FROM p

permutation a_truncate b_insert b_update b_read b_all a_commit
----
a_truncate: TRUNCATE TABLE
b_insert: INSERT 0 1
b_update: UPDATE 1
b_read: (1)
b_all: waits
a_commit: COMMIT
b_all: (1)
