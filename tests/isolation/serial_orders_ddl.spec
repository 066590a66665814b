# Write skew is detected even if the storage that was read is dropped in between.
setup
  CREATE TABLE t (id int PRIMARY KEY, n int)
  CREATE INDEX by_n ON t (n)
  CREATE TABLE other (n int)
  INSERT INTO t VALUES (2, 2)
session a
  setup: SET enable_seqscan = off
  a_skew: BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO other SELECT sum(id) FROM t WHERE n < 3; COMMIT
  a_drop: DROP INDEX by_n
session b
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  b_read: SELECT count(*) FROM other
  b_insert: INSERT INTO t VALUES (1, 1); COMMIT
  b_truncate: TRUNCATE t; COMMIT

permutation b_read a_skew a_drop b_insert
----
b_read: (0)
a_skew: COMMIT
a_drop: DROP INDEX
b_insert: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation b_read a_skew b_truncate
----
b_read: (0)
a_skew: COMMIT
b_truncate: ERROR 40001 could not serialize access due to read/write dependencies among transactions
