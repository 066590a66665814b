# DETACH PARTITION ... CONCURRENTLY and REINDEX wait for who uses the table; nobody waits for what is concurrent.
setup
  CREATE TABLE p (n int PRIMARY KEY) PARTITION BY LIST (n)
  CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1)
  CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2, 3)
  CREATE TABLE r (n int REFERENCES p)
  INSERT INTO p VALUES (1), (2)
  CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE)
  INSERT INTO t VALUES (1, 1)
levels read committed, repeatable read
session a
  setup: BEGIN ISOLATION LEVEL $level
  a_read: SELECT n FROM p ORDER BY n
  a_insert: INSERT INTO p VALUES (3)
  a_refer: INSERT INTO r VALUES (2)
  a_write: INSERT INTO t VALUES (2, 2)
  a_commit: COMMIT
session b
  b_detach: ALTER TABLE p DETACH PARTITION p2 CONCURRENTLY
  b_reindex: REINDEX TABLE t
  b_online: REINDEX TABLE CONCURRENTLY t
session c
  c_read: SELECT n FROM p ORDER BY n
  c_refer: INSERT INTO r VALUES (2)
  c_pending: SELECT inhdetachpending FROM pg_inherits WHERE inhrelid = 'p2'::regclass
  c_own: SELECT n FROM p2 ORDER BY n
  c_write: INSERT INTO t VALUES (3, 3)
  c_again: INSERT INTO t VALUES (4, 2)

permutation a_read b_detach c_read c_pending c_refer a_read a_commit c_pending c_own
---- read committed
a_read: (1) (2)
b_detach: waits
c_read: (1)
c_pending: (t)
c_refer: ERROR 23503 insert or update on table "r" violates foreign key constraint "r_n_fkey"
a_read: (1)
a_commit: COMMIT
b_detach: ALTER TABLE
c_pending: no rows
c_own: (2)
---- repeatable read
a_read: (1) (2)
b_detach: waits
c_read: (1)
c_pending: (t)
c_refer: ERROR 23503 insert or update on table "r" violates foreign key constraint "r_n_fkey"
a_read: (1) (2)
a_commit: COMMIT
b_detach: ALTER TABLE
c_pending: no rows
c_own: (2)

permutation a_read b_detach a_insert a_commit c_own
---- read committed
a_read: (1) (2)
b_detach: waits
a_insert: ERROR 23514 no partition of relation "p" found for row
b_detach: ALTER TABLE
a_commit: ROLLBACK
c_own: (2)
---- repeatable read
a_read: (1) (2)
b_detach: waits
a_insert: INSERT 0 1
a_commit: COMMIT
b_detach: ALTER TABLE
c_own: (2) (3)

permutation a_read b_detach a_refer a_commit
---- read committed
a_read: (1) (2)
b_detach: waits
a_refer: ERROR 23503 insert or update on table "r" violates foreign key constraint "r_n_fkey"
b_detach: ALTER TABLE
a_commit: ROLLBACK
---- repeatable read
a_read: (1) (2)
b_detach: waits
a_refer: ERROR 23503 insert or update on table "r" violates foreign key constraint "r_n_fkey"
b_detach: ALTER TABLE
a_commit: ROLLBACK

permutation a_refer b_detach a_commit c_read c_pending
---- read committed
a_refer: INSERT 0 1
b_detach: waits
a_commit: COMMIT
b_detach: ERROR 23503 removing partition "p2" violates foreign key constraint "r_n_fkey_2"
c_read: (1) (2)
c_pending: (f)
---- repeatable read
a_refer: INSERT 0 1
b_detach: waits
a_commit: COMMIT
b_detach: ERROR 23503 removing partition "p2" violates foreign key constraint "r_n_fkey_2"
c_read: (1) (2)
c_pending: (f)

permutation a_write b_reindex a_commit c_again
---- read committed
a_write: INSERT 0 1
b_reindex: waits
a_commit: COMMIT
b_reindex: REINDEX
c_again: ERROR 23505 duplicate key value violates unique constraint "t_n_key"
---- repeatable read
a_write: INSERT 0 1
b_reindex: waits
a_commit: COMMIT
b_reindex: REINDEX
c_again: ERROR 23505 duplicate key value violates unique constraint "t_n_key"

permutation a_write b_online c_write a_commit c_again
---- read committed
a_write: INSERT 0 1
b_online: waits
c_write: INSERT 0 1
a_commit: COMMIT
b_online: REINDEX
c_again: ERROR 23505 duplicate key value violates unique constraint "t_n_key"
---- repeatable read
a_write: INSERT 0 1
b_online: waits
c_write: INSERT 0 1
a_commit: COMMIT
b_online: REINDEX
c_again: ERROR 23505 duplicate key value violates unique constraint "t_n_key"
