# An index that came after a transaction's snapshot does not hide rows from it, and has what it writes.
setup
  CREATE TABLE t (id int PRIMARY KEY, n int, m int)
  INSERT INTO t SELECT g, g, 0 FROM generate_series(1, 1000) g
  ANALYZE t
levels read committed, repeatable read, serializable
session a
  setup: BEGIN ISOLATION LEVEL $level
  a_begin: SELECT count(*) FROM t
  a_see: SELECT id, m FROM t WHERE n = 7
  a_write: UPDATE t SET m = m + 1 WHERE n = 7
  a_insert: INSERT INTO t VALUES (2000, 2000, 0)
  a_same: INSERT INTO t VALUES (3000, 8, 0)
  a_upsert: INSERT INTO t VALUES (3000, 8, 0) ON CONFLICT (n) DO UPDATE SET m = 9
  a_commit: COMMIT
session b
  b_index: CREATE INDEX ON t (n)
  b_unique: ALTER TABLE t ADD UNIQUE (n)
  b_other: CREATE TABLE other (a int)
  b_see: SELECT id, m FROM t WHERE n IN (7, 8, 2000) ORDER BY id

permutation a_begin b_index a_see a_write a_see a_insert a_commit b_see
---- read committed
a_begin: (1000)
b_index: CREATE INDEX
a_see: (7, 0)
a_write: UPDATE 1
a_see: (7, 1)
a_insert: INSERT 0 1
a_commit: COMMIT
b_see: (7, 1) (8, 0) (2000, 0)
---- repeatable read
a_begin: (1000)
b_index: CREATE INDEX
a_see: (7, 0)
a_write: UPDATE 1
a_see: (7, 1)
a_insert: INSERT 0 1
a_commit: COMMIT
b_see: (7, 1) (8, 0) (2000, 0)
---- serializable
a_begin: (1000)
b_index: CREATE INDEX
a_see: (7, 0)
a_write: UPDATE 1
a_see: (7, 1)
a_insert: INSERT 0 1
a_commit: COMMIT
b_see: (7, 1) (8, 0) (2000, 0)

permutation a_begin b_unique a_see a_same a_commit
---- read committed
a_begin: (1000)
b_unique: waits
a_see: (7, 0)
a_same: INSERT 0 1
a_commit: COMMIT
b_unique: ERROR 23505 could not create unique index "t_n_key"
---- repeatable read
a_begin: (1000)
b_unique: waits
a_see: (7, 0)
a_same: INSERT 0 1
a_commit: COMMIT
b_unique: ERROR 23505 could not create unique index "t_n_key"
---- serializable
a_begin: (1000)
b_unique: waits
a_see: (7, 0)
a_same: INSERT 0 1
a_commit: COMMIT
b_unique: ERROR 23505 could not create unique index "t_n_key"

permutation a_begin b_unique a_see a_upsert a_commit b_see
---- read committed
a_begin: (1000)
b_unique: waits
a_see: (7, 0)
a_upsert: ERROR 42P10 there is no unique or exclusion constraint matching the ON CONFLICT specification
b_unique: ALTER TABLE
a_commit: ROLLBACK
b_see: (7, 0) (8, 0)
---- repeatable read
a_begin: (1000)
b_unique: waits
a_see: (7, 0)
a_upsert: ERROR 42P10 there is no unique or exclusion constraint matching the ON CONFLICT specification
b_unique: ALTER TABLE
a_commit: ROLLBACK
b_see: (7, 0) (8, 0)
---- serializable
a_begin: (1000)
b_unique: waits
a_see: (7, 0)
a_upsert: ERROR 42P10 there is no unique or exclusion constraint matching the ON CONFLICT specification
b_unique: ALTER TABLE
a_commit: ROLLBACK
b_see: (7, 0) (8, 0)

permutation a_begin b_other b_index a_see b_see a_see a_commit b_see
---- read committed
a_begin: (1000)
b_other: CREATE TABLE
b_index: CREATE INDEX
a_see: (7, 0)
b_see: (7, 0) (8, 0)
a_see: (7, 0)
a_commit: COMMIT
b_see: (7, 0) (8, 0)
---- repeatable read
a_begin: (1000)
b_other: CREATE TABLE
b_index: CREATE INDEX
a_see: (7, 0)
b_see: (7, 0) (8, 0)
a_see: (7, 0)
a_commit: COMMIT
b_see: (7, 0) (8, 0)
---- serializable
a_begin: (1000)
b_other: CREATE TABLE
b_index: CREATE INDEX
a_see: (7, 0)
b_see: (7, 0) (8, 0)
a_see: (7, 0)
a_commit: COMMIT
b_see: (7, 0) (8, 0)
