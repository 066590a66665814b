# A statement on a partitioned table does not wait for a partition that its conditions exclude.
setup
  CREATE TABLE event (day int PRIMARY KEY) PARTITION BY RANGE (day)
  CREATE TABLE early PARTITION OF event FOR VALUES FROM (0) TO (10)
  CREATE TABLE late PARTITION OF event FOR VALUES FROM (10) TO (20)
  INSERT INTO event VALUES (1), (10)
session a
  setup: BEGIN
  a_lock: LOCK late
  a_commit: COMMIT
session b
  b_before: SELECT day FROM event WHERE day >= 0 AND day < 10
  b_through: SELECT day FROM event WHERE day <= 10 ORDER BY day
  b_insert: INSERT INTO event VALUES (2)
  b_delete: DELETE FROM event WHERE day < 10

permutation a_lock b_before b_insert b_delete b_through a_commit
----
a_lock: LOCK TABLE
b_before: (1)
b_insert: INSERT 0 1
b_delete: DELETE 2
b_through: waits
a_commit: COMMIT
b_through: (10)
