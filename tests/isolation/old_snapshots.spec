# What others do to a table after a transaction's snapshot. PostgreSQL shows it empty once it was
# truncated or written anew (manual, 13.6); ours shows what the snapshot has, until the transaction itself writes to it.
setup
  CREATE TABLE o (a int)
  CREATE TABLE t (id int, n int, m int)
  INSERT INTO t VALUES (1, 10, 100), (2, 20, 200)
levels repeatable read
session a
  setup: BEGIN ISOLATION LEVEL $level
  a_begin: SELECT count(*) FROM o
  a_see: SELECT id, n FROM t WHERE id > 0 ORDER BY id
  a_count: SELECT count(*) FROM t
  a_write: INSERT INTO o VALUES (1)
  a_own: INSERT INTO t VALUES (4, 40)
  a_commit: COMMIT
session b
  b_truncate: TRUNCATE t
  b_insert: INSERT INTO t VALUES (3, 30, 300)
  b_type: ALTER TABLE t ALTER m TYPE text
  b_other_type: ALTER TABLE t ALTER n TYPE text
  b_key: ALTER TABLE t ADD PRIMARY KEY (id)
  b_add: ALTER TABLE t ADD x int DEFAULT 5
  b_drop: ALTER TABLE t DROP m
  b_online: SET aerolith.min_online_alter_size = 0

permutation a_begin b_truncate b_insert a_see a_write a_see a_own a_see a_commit a_see
---- repeatable read
a_begin: (0)
b_truncate: TRUNCATE TABLE
b_insert: INSERT 0 1
a_see: no rows
a_write: INSERT 0 1
a_see: no rows
a_own: INSERT 0 1
a_see: (4, 40)
a_commit: COMMIT
a_see: (3, 30) (4, 40)
---- repeatable read aerolith
a_begin: (0)
b_truncate: TRUNCATE TABLE
b_insert: INSERT 0 1
a_see: (1, 10) (2, 20)
a_write: INSERT 0 1
a_see: (1, 10) (2, 20)
a_own: INSERT 0 1
a_see: (4, 40)
a_commit: COMMIT
a_see: (3, 30) (4, 40)

permutation a_begin b_type a_see a_count a_commit a_see
---- repeatable read
a_begin: (0)
b_type: ALTER TABLE
a_see: no rows
a_count: (0)
a_commit: COMMIT
a_see: (1, 10) (2, 20)
---- repeatable read aerolith
a_begin: (0)
b_type: ALTER TABLE
a_see: (1, 10) (2, 20)
a_count: (2)
a_commit: COMMIT
a_see: (1, 10) (2, 20)

permutation a_begin b_other_type a_count a_see a_commit
---- repeatable read
a_begin: (0)
b_other_type: ALTER TABLE
a_count: (0)
a_see: no rows
a_commit: COMMIT
---- repeatable read aerolith
a_begin: (0)
b_other_type: ALTER TABLE
a_count: (2)
a_see: ERROR 40001 cannot read a column as of an earlier time: its type has changed since then
a_commit: ROLLBACK

permutation a_begin b_key a_see a_commit a_see
---- repeatable read
a_begin: (0)
b_key: ALTER TABLE
a_see: (1, 10) (2, 20)
a_commit: COMMIT
a_see: (1, 10) (2, 20)

permutation a_begin b_add b_insert b_drop a_see a_commit a_count
---- repeatable read
a_begin: (0)
b_add: ALTER TABLE
b_insert: INSERT 0 1
b_drop: ALTER TABLE
a_see: (1, 10) (2, 20)
a_commit: COMMIT
a_count: (3)

# Rows that were copied while others used the table are there for nobody whose snapshot is older than the table's new form.
permutation a_begin b_online b_type a_see a_own a_commit
---- repeatable read
a_begin: (0)
b_online: SET
b_type: ALTER TABLE
a_see: no rows
a_own: INSERT 0 1
a_commit: COMMIT
---- repeatable read aerolith
a_begin: (0)
b_online: SET
b_type: ALTER TABLE
a_see: (1, 10) (2, 20)
a_own: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
