# GIN indexes under concurrent writes: old snapshots, SERIALIZABLE, and builds that hold nobody up.
setup
  CREATE TABLE t (id int PRIMARY KEY, a int[], b int[])
  INSERT INTO t SELECT g, ARRAY[g, 1000 + g % 2], ARRAY[g] FROM generate_series(1, 300) g
  CREATE INDEX t_a ON t USING gin (a)
session a
  setup: SET enable_seqscan = off
  a_begin: BEGIN
  a_repeatable: BEGIN ISOLATION LEVEL REPEATABLE READ
  a_serializable: BEGIN ISOLATION LEVEL SERIALIZABLE
  a_find: SELECT id FROM t WHERE a && '{7,500}' ORDER BY id
  a_find_both: SELECT id FROM t WHERE a @> '{8,1001}' ORDER BY id
  a_insert: INSERT INTO t VALUES (400, '{600}', '{7}')
  a_reindex: REINDEX INDEX t_a
  a_index: CREATE INDEX t_b ON t USING gin (b); REINDEX INDEX t_b
  a_change: UPDATE t SET a = '{500}', b = '{500}' WHERE a @> '{7}'
  a_commit: COMMIT
session b
  setup: SET enable_seqscan = off
  b_serializable: BEGIN ISOLATION LEVEL SERIALIZABLE
  b_find: SELECT id FROM t WHERE a @> '{600}' ORDER BY id
  b_insert: INSERT INTO t VALUES (401, '{500}', '{500}')
  b_complete: UPDATE t SET a = a || 1001 WHERE id = 8
  b_change: UPDATE t SET a = '{600}', b = '{600}' WHERE a @> '{7}'
  b_vacuum: VACUUM t
  b_commit: COMMIT
session c
  setup: SET enable_seqscan = off
  c_index: CREATE INDEX CONCURRENTLY t_b ON t USING gin (b)
  c_find: SELECT id FROM t WHERE b && '{7,500}' ORDER BY id

permutation a_repeatable a_find b_change b_insert b_vacuum a_find a_commit a_find
----
a_repeatable: BEGIN
a_find: (7)
b_change: UPDATE 1
b_insert: INSERT 0 1
b_vacuum: VACUUM
a_find: (7)
a_commit: COMMIT
a_find: (401)

permutation a_repeatable a_find b_change b_insert a_reindex a_find a_commit a_find b_find
----
a_repeatable: BEGIN
a_find: (7)
b_change: UPDATE 1
b_insert: INSERT 0 1
a_reindex: REINDEX
a_find: (7)
a_commit: COMMIT
a_find: (401)
b_find: (7)

permutation a_repeatable a_find b_insert a_index a_commit c_find
----
a_repeatable: BEGIN
a_find: (7)
b_insert: INSERT 0 1
a_index: REINDEX
a_commit: COMMIT
c_find: (7) (401)

permutation a_begin a_change b_vacuum b_change a_commit a_find b_find
----
a_begin: BEGIN
a_change: UPDATE 1
b_vacuum: VACUUM
b_change: waits
a_commit: COMMIT
b_change: UPDATE 0
a_find: (7)
b_find: no rows

permutation a_serializable b_serializable a_find b_find a_insert b_insert b_commit a_commit
----
a_serializable: BEGIN
b_serializable: BEGIN
a_find: (7)
b_find: no rows
a_insert: INSERT 0 1
b_insert: INSERT 0 1
b_commit: COMMIT
a_commit: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation a_serializable b_serializable a_find_both b_find a_insert b_complete b_commit a_commit
----
a_serializable: BEGIN
b_serializable: BEGIN
a_find_both: no rows
b_find: no rows
a_insert: INSERT 0 1
b_complete: UPDATE 1
b_commit: COMMIT
a_commit: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation a_begin a_change c_index b_insert a_insert a_commit c_find
----
a_begin: BEGIN
a_change: UPDATE 1
c_index: waits
b_insert: INSERT 0 1
a_insert: INSERT 0 1
a_commit: COMMIT
c_index: CREATE INDEX
c_find: (7) (400) (401)
