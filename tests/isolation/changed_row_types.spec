# A new use of a row type waits for a change to its fields. Unrelated DDL does not wait.
setup
  CREATE TYPE c AS (a int, b int)
  CREATE TYPE one AS (i int)
  CREATE TYPE two AS (i int)
  CREATE DOMAIN d int
  CREATE TABLE r (a int)
  CREATE TABLE other (a int)
session a
  setup: BEGIN
  a_drop_field: ALTER TYPE c DROP ATTRIBUTE b
  a_domain_column: ALTER TABLE r ADD b d
  a_nest: ALTER TYPE one ADD ATTRIBUTE j two
  a_commit: COMMIT
session b
  b_view: CREATE VIEW v AS SELECT (NULL::c).b
  b_domain_column: ALTER TABLE other ADD b d
  b_nest: ALTER TYPE two ADD ATTRIBUTE j one
permutation a_drop_field b_view a_commit
----
a_drop_field: ALTER TYPE
b_view: waits
a_commit: COMMIT
b_view: ERROR 42703 column "b" not found in data type c

permutation a_domain_column b_domain_column a_commit
----
a_domain_column: ALTER TABLE
b_domain_column: ALTER TABLE
a_commit: COMMIT

permutation a_nest b_nest a_commit
----
a_nest: ALTER TYPE
b_nest: waits
a_commit: COMMIT
b_nest: ERROR 42P16 composite type two cannot be made a member of itself
