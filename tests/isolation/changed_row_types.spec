# A change to the fields of a row type and a new use of that type wait for each other. Unrelated DDL does not wait.
setup
  CREATE TYPE c AS (a int, b int)
  CREATE TYPE holder AS (inner_row c)
  CREATE TYPE e AS ENUM ('x')
  CREATE DOMAIN d int
  CREATE TABLE r (a int)
  CREATE TABLE other (a int)
  CREATE TABLE w (v e)
session a
  setup: BEGIN
  a_table: CREATE TABLE t (x c PRIMARY KEY)
  a_deep_table: CREATE TABLE t (x holder)
  a_table_of_rows: CREATE TABLE t (x r)
  a_view: CREATE VIEW v AS SELECT (NULL::c).b
  a_drop_field: ALTER TYPE c DROP ATTRIBUTE b
  a_domain_column: ALTER TABLE r ADD b d
  a_enum_table: CREATE TABLE u (v e)
  a_read: SELECT count(*) FROM w
  a_commit: COMMIT
session b
  b_retype: ALTER TYPE c ALTER ATTRIBUTE a TYPE text
  b_retype_column: ALTER TABLE r ALTER a TYPE text
  b_drop_field: ALTER TYPE c DROP ATTRIBUTE b
  b_view: CREATE VIEW v AS SELECT (NULL::c).b
  b_domain_column: ALTER TABLE other ADD b d
  b_drop_enum: DROP TYPE e CASCADE
permutation a_table b_retype a_commit
----
a_table: CREATE TABLE
b_retype: waits
a_commit: COMMIT
b_retype: ERROR 0A000 cannot alter type "c" because column "t.x" uses it

permutation a_deep_table b_retype a_commit
----
a_deep_table: CREATE TABLE
b_retype: waits
a_commit: COMMIT
b_retype: ERROR 0A000 cannot alter type "c" because column "t.x" uses it

permutation a_table_of_rows b_retype_column a_commit
----
a_table_of_rows: CREATE TABLE
b_retype_column: waits
a_commit: COMMIT
b_retype_column: ERROR 0A000 cannot alter table "r" because column "t.x" uses its row type

permutation a_view b_drop_field a_commit
----
a_view: CREATE VIEW
b_drop_field: waits
a_commit: COMMIT
b_drop_field: ERROR 2BP01 cannot drop column b of composite type c because other objects depend on it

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

permutation a_enum_table b_drop_enum a_read a_commit
----
a_enum_table: CREATE TABLE
b_drop_enum: waits
a_read: (0)
a_commit: COMMIT
b_drop_enum: DROP TYPE
