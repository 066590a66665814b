# A new expiration expression and a change of an object that it uses wait for each other. PostgreSQL has no row expiry.
setup
  CREATE TYPE lease AS (ends timestamptz, days int)
  CREATE FUNCTION due(timestamptz) RETURNS timestamptz IMMUTABLE RETURN $1
  CREATE FUNCTION end_of(lease) RETURNS timestamptz IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1.ends; END'
  CREATE TABLE t (seen timestamptz)
session a
  setup: BEGIN
  a_drop: DROP FUNCTION due
  a_call: ALTER TABLE t SET (ttl_pause, ttl_expiration_expression = 'due(seen)')
  a_build: ALTER TABLE t SET (ttl_pause, ttl_expiration_expression = 'end_of(ROW(seen, 1)::lease)')
  a_commit: COMMIT
  a_rollback: ROLLBACK
session b
  b_call: ALTER TABLE t SET (ttl_pause, ttl_expiration_expression = 'due(seen)')
  b_drop: DROP FUNCTION due
  b_retype: ALTER TYPE lease ALTER ATTRIBUTE days TYPE bigint
permutation a_drop b_call a_commit
----
a_drop: DROP FUNCTION
b_call: waits
a_commit: COMMIT
b_call: ERROR 42704 referenced function was concurrently dropped

permutation a_drop b_call a_rollback
----
a_drop: DROP FUNCTION
b_call: waits
a_rollback: ROLLBACK
b_call: ALTER TABLE

permutation a_call b_drop a_commit
----
a_call: ALTER TABLE
b_drop: waits
a_commit: COMMIT
b_drop: ERROR 2BP01 cannot drop function due(timestamp with time zone) because other objects depend on it

permutation a_build b_retype a_commit
----
a_build: ALTER TABLE
b_retype: waits
a_commit: COMMIT
b_retype: ERROR 0A000 cannot alter type "lease" because table t uses it
