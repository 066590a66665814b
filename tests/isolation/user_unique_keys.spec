# Writers of keys that are equal under a user-defined operator class wait for each other.
setup
  CREATE FUNCTION abs_cmp(int, int) RETURNS int IMMUTABLE RETURN abs($1) - abs($2);
  CREATE FUNCTION abs_eq(int, int) RETURNS bool IMMUTABLE RETURN abs($1) = abs($2);
  CREATE OPERATOR |=| (leftarg = int, rightarg = int, function = abs_eq, commutator = |=|);
  CREATE OPERATOR CLASS abs_ops FOR TYPE int USING btree AS OPERATOR 3 |=|, FUNCTION 1 abs_cmp(int, int);
  CREATE TABLE t (k int, n int);
  CREATE UNIQUE INDEX ON t (k abs_ops);
  INSERT INTO t VALUES (2, 0)
levels read committed, repeatable read
session a
  setup: BEGIN ISOLATION LEVEL $level
  a_insert: INSERT INTO t VALUES (1, 0)
  a_delete: DELETE FROM t WHERE k = 2
  a_move: UPDATE t SET k = 3 WHERE k = 2
  a_commit: COMMIT
  a_rollback: ROLLBACK
session b
  setup: BEGIN ISOLATION LEVEL $level
  b_insert: INSERT INTO t VALUES (-1, 0)
  b_reuse: INSERT INTO t VALUES (-2, 0)
  b_upsert: INSERT INTO t VALUES (-1, 0) ON CONFLICT (k) DO UPDATE SET n = t.n + 1 RETURNING *
  b_commit: COMMIT
permutation a_insert b_insert a_commit b_commit
---- read committed
a_insert: INSERT 0 1
b_insert: waits
a_commit: COMMIT
b_insert: ERROR 23505 duplicate key value violates unique constraint "t_k_idx"
b_commit: ROLLBACK
---- repeatable read
a_insert: INSERT 0 1
b_insert: waits
a_commit: COMMIT
b_insert: ERROR 23505 duplicate key value violates unique constraint "t_k_idx"
b_commit: ROLLBACK

permutation a_insert b_insert a_rollback b_commit
---- read committed
a_insert: INSERT 0 1
b_insert: waits
a_rollback: ROLLBACK
b_insert: INSERT 0 1
b_commit: COMMIT
---- repeatable read
a_insert: INSERT 0 1
b_insert: waits
a_rollback: ROLLBACK
b_insert: INSERT 0 1
b_commit: COMMIT

permutation a_insert b_upsert a_commit b_commit
---- read committed
a_insert: INSERT 0 1
b_upsert: waits
a_commit: COMMIT
b_upsert: (1, 1)
b_commit: COMMIT
---- repeatable read
a_insert: INSERT 0 1
b_upsert: waits
a_commit: COMMIT
b_upsert: ERROR 40001 could not serialize access due to concurrent update
b_commit: ROLLBACK

permutation a_delete b_reuse a_insert a_commit b_commit
---- read committed
a_delete: DELETE 1
b_reuse: waits
a_insert: INSERT 0 1
a_commit: COMMIT
b_reuse: INSERT 0 1
b_commit: COMMIT
---- repeatable read
a_delete: DELETE 1
b_reuse: waits
a_insert: INSERT 0 1
a_commit: COMMIT
b_reuse: INSERT 0 1
b_commit: COMMIT

permutation a_delete b_reuse a_rollback b_commit
---- read committed
a_delete: DELETE 1
b_reuse: waits
a_rollback: ROLLBACK
b_reuse: ERROR 23505 duplicate key value violates unique constraint "t_k_idx"
b_commit: ROLLBACK
---- repeatable read
a_delete: DELETE 1
b_reuse: waits
a_rollback: ROLLBACK
b_reuse: ERROR 23505 duplicate key value violates unique constraint "t_k_idx"
b_commit: ROLLBACK

permutation a_move b_reuse a_commit b_commit
---- read committed
a_move: UPDATE 1
b_reuse: waits
a_commit: COMMIT
b_reuse: INSERT 0 1
b_commit: COMMIT
---- repeatable read
a_move: UPDATE 1
b_reuse: waits
a_commit: COMMIT
b_reuse: INSERT 0 1
b_commit: COMMIT
