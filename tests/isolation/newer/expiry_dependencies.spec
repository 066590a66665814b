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

permutation a_drop b_call a_rollback

permutation a_call b_drop a_commit

permutation a_build b_retype a_commit
