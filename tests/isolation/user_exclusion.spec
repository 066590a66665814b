# Values that differ, but conflict under a user-defined operator or order, wait for each other.
setup
  CREATE FUNCTION abs_cmp(int, int) RETURNS int IMMUTABLE RETURN abs($1) - abs($2);
  CREATE FUNCTION abs_eq(int, int) RETURNS bool IMMUTABLE RETURN abs($1) = abs($2);
  CREATE OPERATOR |=| (leftarg = int, rightarg = int, function = abs_eq, commutator = |=|);
  CREATE OPERATOR CLASS abs_ops FOR TYPE int USING btree AS OPERATOR 3 |=|, FUNCTION 1 abs_cmp(int, int);
  CREATE TYPE absrange AS RANGE (subtype = int, subtype_opclass = abs_ops);
  CREATE DOMAIN amount AS int;
  CREATE TABLE t (k amount, r absrange, EXCLUDE (k abs_ops WITH |=|), EXCLUDE (r WITH =))
levels read committed, repeatable read
session a
  setup: BEGIN ISOLATION LEVEL $level
  a_insert: INSERT INTO t VALUES (1, '[1,2)')
  a_commit: COMMIT
  a_rollback: ROLLBACK
session b
  setup: BEGIN ISOLATION LEVEL $level
  b_number: INSERT INTO t VALUES (-1, NULL)
  b_range: INSERT INTO t VALUES (NULL, '[-1,-2)')
  b_commit: COMMIT
permutation a_insert b_number a_commit b_commit
---- read committed
a_insert: INSERT 0 1
b_number: waits
a_commit: COMMIT
b_number: ERROR 23P01 conflicting key value violates exclusion constraint "t_k_excl"
b_commit: ROLLBACK
---- repeatable read
a_insert: INSERT 0 1
b_number: waits
a_commit: COMMIT
b_number: ERROR 23P01 conflicting key value violates exclusion constraint "t_k_excl"
b_commit: ROLLBACK

permutation a_insert b_number a_rollback b_commit
---- read committed
a_insert: INSERT 0 1
b_number: waits
a_rollback: ROLLBACK
b_number: INSERT 0 1
b_commit: COMMIT
---- repeatable read
a_insert: INSERT 0 1
b_number: waits
a_rollback: ROLLBACK
b_number: INSERT 0 1
b_commit: COMMIT

permutation a_insert b_range a_commit b_commit
---- read committed
a_insert: INSERT 0 1
b_range: waits
a_commit: COMMIT
b_range: ERROR 23P01 conflicting key value violates exclusion constraint "t_r_excl"
b_commit: ROLLBACK
---- repeatable read
a_insert: INSERT 0 1
b_range: waits
a_commit: COMMIT
b_range: ERROR 23P01 conflicting key value violates exclusion constraint "t_r_excl"
b_commit: ROLLBACK
