# What a DDL statement has looked up changes while it waits for a lock.
setup
  CREATE DOMAIN d AS int
  CREATE TABLE t (a d, b int PRIMARY KEY)
  CREATE TYPE c AS (x d, y int, z d)
  INSERT INTO t VALUES (1, 2)
session a
  a_schema: CREATE SCHEMA awaited_schema
  a_drop_schema: BEGIN; LOCK t; DROP SCHEMA awaited_schema
  a_swap: BEGIN; ALTER TABLE t RENAME a TO old; ALTER TABLE t RENAME b TO a
  a_replace: BEGIN; ALTER TABLE t DROP a; ALTER TABLE t RENAME b TO a
  a_unlogged: BEGIN; ALTER TABLE t SET UNLOGGED
  a_child: BEGIN; CREATE TABLE child () INHERITS (t)
  a_swap_fields: BEGIN; LOCK t; ALTER TYPE c RENAME ATTRIBUTE x TO old; ALTER TYPE c RENAME ATTRIBUTE y TO x
  a_commit: COMMIT
session b
  setup: SET aerolith.min_online_alter_size = 0
  b_create: DO $$ BEGIN CREATE TABLE awaited_schema.n (a int PRIMARY KEY REFERENCES t, b int REFERENCES awaited_schema.n);
    EXCEPTION WHEN undefined_object OR invalid_schema_name THEN RAISE 'no schema'; END $$
  b_cascade: DO $$ BEGIN DROP DOMAIN d CASCADE; EXCEPTION WHEN serialization_failure THEN DROP DOMAIN d CASCADE; END $$
  b_reference: CREATE TABLE r (b int REFERENCES t)
  b_retype: ALTER TABLE t ALTER b TYPE text
  b_fields: SELECT to_json(ROW(1)::c)
  b_read: SELECT * FROM t
permutation a_schema a_drop_schema b_create a_commit
----
a_schema: CREATE SCHEMA
a_drop_schema: DROP SCHEMA
b_create: waits
a_commit: COMMIT
b_create: ERROR P0001 no schema

permutation a_swap b_cascade a_commit b_read
----
a_swap: ALTER TABLE
b_cascade: waits
a_commit: COMMIT
b_cascade: DO
b_read: (2)

permutation a_replace b_cascade a_commit b_read
----
a_replace: ALTER TABLE
b_cascade: waits
a_commit: COMMIT
b_cascade: DO
b_read: (2)

permutation a_swap_fields b_cascade a_commit b_fields
----
a_swap_fields: ALTER TYPE
b_cascade: waits
a_commit: COMMIT
b_cascade: DO
b_fields: ({"x":1})

permutation a_unlogged b_reference a_commit
----
a_unlogged: ALTER TABLE
b_reference: waits
a_commit: COMMIT
b_reference: ERROR 42P16 constraints on permanent tables may reference only permanent tables

permutation a_child b_retype a_commit b_read
----
a_child: CREATE TABLE
b_retype: waits
a_commit: COMMIT
b_retype: ALTER TABLE
b_read: (1, 2)
