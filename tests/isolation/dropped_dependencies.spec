# A new definition and the DROP of an object that it refers to wait for each other, so nothing is left dangling.
setup
  CREATE TYPE e AS ENUM ('x')
  CREATE FUNCTION f(int) RETURNS int IMMUTABLE RETURN $1
  CREATE TABLE t (a int)
  CREATE TYPE one AS (i int)
  CREATE TYPE two AS (i int)
session a
  setup: BEGIN
  a_drop_type: DROP TYPE e
  a_drop_function: DROP FUNCTION f
  a_table: CREATE TABLE u (v e[])
  a_index: CREATE INDEX ON t (f(a))
  a_nest: ALTER TYPE one ADD ATTRIBUTE j two
  a_commit: COMMIT
  a_rollback: ROLLBACK
session b
  b_domain: CREATE DOMAIN d e
  b_view: CREATE VIEW v AS SELECT f(1)
  b_drop_type: DROP TYPE e
  b_drop_function: DROP FUNCTION f CASCADE
  b_nest: ALTER TYPE two ADD ATTRIBUTE j one
  b_left: SELECT to_regtype('d'), to_regclass('v'), to_regclass('t_f_idx'), to_regtype('e')
permutation a_drop_type b_domain a_commit b_left
----
a_drop_type: DROP TYPE
b_domain: waits
a_commit: COMMIT
b_domain: ERROR 42704 referenced type was concurrently dropped
b_left: (NULL, NULL, NULL, NULL)

permutation a_drop_type b_domain a_rollback b_left
----
a_drop_type: DROP TYPE
b_domain: waits
a_rollback: ROLLBACK
b_domain: CREATE DOMAIN
b_left: (d, NULL, NULL, e)

permutation a_drop_function b_view a_commit b_left
----
a_drop_function: DROP FUNCTION
b_view: waits
a_commit: COMMIT
b_view: ERROR 42704 referenced function was concurrently dropped
b_left: (NULL, NULL, NULL, e)

permutation a_table b_drop_type a_commit b_left
----
a_table: CREATE TABLE
b_drop_type: waits
a_commit: COMMIT
b_drop_type: ERROR 2BP01 cannot drop type e because other objects depend on it
b_left: (NULL, NULL, NULL, e)

permutation a_index b_drop_function a_commit b_left
----
a_index: CREATE INDEX
b_drop_function: waits
a_commit: COMMIT
b_drop_function: DROP FUNCTION
b_left: (NULL, NULL, NULL, e)

permutation a_nest b_nest a_commit
----
a_nest: ALTER TYPE
b_nest: waits
a_commit: COMMIT
b_nest: ERROR 42P16 composite type two cannot be made a member of itself
