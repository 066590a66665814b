# A transaction locks some thousand rows. The suites *.spilling run this with so little memory that the locks are on disk.
setup
  CREATE TABLE t (id int PRIMARY KEY, n int)
  INSERT INTO t SELECT g, 0 FROM generate_series(1, 6000) g
session big
  setup: BEGIN; SET LOCAL deadlock_timeout = '10ms'
  update_even: UPDATE t SET n = n + 1 WHERE id % 2 = 0
  save: SAVEPOINT s
  share_odd: SELECT count(*) FROM (SELECT FROM t WHERE id % 2 = 1 ORDER BY id FOR SHARE) x
  lock_even: SELECT count(*) FROM (SELECT FROM t WHERE id % 2 = 0 ORDER BY id FOR UPDATE) x
  insert_more: INSERT INTO t SELECT g, 0 FROM generate_series(6001, 12000) g
  update_1: UPDATE t SET n = n + 1 WHERE id = 1
  undo: ROLLBACK TO s
  commit: COMMIT
session small
  setup: BEGIN; SET LOCAL deadlock_timeout = '1h'
  small_1: UPDATE t SET n = n + 10 WHERE id = 1 RETURNING n
  small_2: UPDATE t SET n = n + 10 WHERE id = 2 RETURNING n
  key_share_2: SELECT n FROM t WHERE id = 2 FOR KEY SHARE
  insert_6001: INSERT INTO t VALUES (6001, 5)
  skip: SELECT count(*) FROM (SELECT FROM t FOR UPDATE SKIP LOCKED) x
  small_end: COMMIT

permutation update_even small_1 key_share_2 skip small_2 commit small_end
----
update_even: UPDATE 3000
small_1: (10)
key_share_2: (0)
skip: (3000)
small_2: waits
commit: COMMIT
small_2: (11)
small_end: COMMIT

permutation update_even save share_odd small_1 undo small_2 commit small_end
----
update_even: UPDATE 3000
save: SAVEPOINT
share_odd: (3000)
small_1: waits
undo: ROLLBACK
small_1: (10)
small_2: waits
commit: COMMIT
small_2: (11)
small_end: COMMIT

permutation update_even save lock_even key_share_2 undo small_2 commit small_end
----
update_even: UPDATE 3000
save: SAVEPOINT
lock_even: (3000)
key_share_2: waits
undo: ROLLBACK
key_share_2: (0)
small_2: waits
commit: COMMIT
small_2: (11)
small_end: COMMIT

permutation save insert_more insert_6001 undo small_end commit
----
save: SAVEPOINT
insert_more: INSERT 0 6000
insert_6001: waits
undo: ROLLBACK
insert_6001: INSERT 0 1
small_end: COMMIT
commit: COMMIT

permutation insert_more insert_6001 commit small_end
----
insert_more: INSERT 0 6000
insert_6001: waits
commit: COMMIT
insert_6001: ERROR 23505 duplicate key value violates unique constraint "t_pkey"
small_end: ROLLBACK

permutation update_even small_1 small_2 update_1 commit small_end
----
update_even: UPDATE 3000
small_1: (10)
small_2: waits
update_1: ERROR 40P01 deadlock detected
small_2: (10)
commit: ROLLBACK
small_end: COMMIT
