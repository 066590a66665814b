# NOWAIT refuses, SKIP LOCKED goes on: a queue.
setup
  CREATE TABLE queue (id int PRIMARY KEY, job text)
  INSERT INTO queue SELECT g, 'job ' || g FROM generate_series(1, 4) g
session a
  setup: BEGIN
  a_take: SELECT id FROM queue ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED
  a_page: SELECT id FROM queue ORDER BY id OFFSET 1 LIMIT 2 FOR UPDATE
  a_lock: SELECT id FROM queue WHERE id = 1 FOR UPDATE
  a_pop: DELETE FROM queue WHERE id = (SELECT id FROM queue ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id
  a_commit: COMMIT
  a_rollback: ROLLBACK
session b
  setup: BEGIN
  b_take: SELECT id FROM queue ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED
  b_all: SELECT id FROM queue ORDER BY id FOR UPDATE SKIP LOCKED
  b_nowait: SELECT id FROM queue WHERE id = 1 FOR UPDATE NOWAIT
  b_share: SELECT id FROM queue WHERE id = 1 FOR SHARE NOWAIT
  b_timeout: SET LOCAL lock_timeout = '10ms'
  b_lock (times out): SELECT id FROM queue WHERE id = 1 FOR UPDATE
  b_pop: DELETE FROM queue WHERE id = (SELECT id FROM queue ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id
  b_commit: COMMIT

permutation a_take b_take a_commit b_commit
----
a_take: (1)
b_take: (2)
a_commit: COMMIT
b_commit: COMMIT

permutation a_take b_all a_commit b_commit
----
a_take: (1)
b_all: (2) (3) (4)
a_commit: COMMIT
b_commit: COMMIT

permutation a_lock b_nowait a_commit b_commit
----
a_lock: (1)
b_nowait: ERROR 55P03 could not obtain lock on row in relation "queue"
a_commit: COMMIT
b_commit: ROLLBACK

permutation a_lock b_share a_commit b_commit
----
a_lock: (1)
b_share: ERROR 55P03 could not obtain lock on row in relation "queue"
a_commit: COMMIT
b_commit: ROLLBACK

permutation a_lock a_commit b_nowait b_commit
----
a_lock: (1)
a_commit: COMMIT
b_nowait: (1)
b_commit: COMMIT

permutation a_lock b_timeout b_lock b_commit a_commit
----
a_lock: (1)
b_timeout: SET
b_lock: ERROR 55P03 canceling statement due to lock timeout
b_commit: ROLLBACK
a_commit: COMMIT

permutation a_pop b_pop a_commit b_commit
----
a_pop: (1)
b_pop: (2)
a_commit: COMMIT
b_commit: COMMIT

permutation a_pop b_pop a_rollback b_commit
----
a_pop: (1)
b_pop: (2)
a_rollback: ROLLBACK
b_commit: COMMIT

permutation a_page b_all a_commit b_commit
----
a_page: (2) (3)
b_all: (4)
a_commit: COMMIT
b_commit: COMMIT
