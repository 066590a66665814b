# DROP ROLE and a transaction that adds a reference to the role wait for each other. Roles outlive the schema of a
# permutation, so each one ends with the role dropped.
setup
  CREATE ROLE leaver
  CREATE ROLE stayer
  CREATE TABLE t (a int)
session a
  setup: BEGIN
  a_owner: ALTER TABLE t OWNER TO leaver
  a_column: GRANT SELECT (a) ON t TO leaver
  a_policy: CREATE POLICY p ON t TO leaver USING (true)
  a_default: ALTER DEFAULT PRIVILEGES FOR ROLE stayer GRANT SELECT ON TABLES TO leaver
  a_blob: SET LOCAL ROLE leaver; SELECT lo_create(0) > 0
  a_member: GRANT leaver TO stayer
  a_drop: DROP ROLE leaver
  a_commit: COMMIT
  a_rollback: ROLLBACK
session b
  b_drop: DROP ROLE leaver
  b_grant: DO $$ BEGIN GRANT SELECT ON t TO leaver; EXCEPTION WHEN undefined_object THEN RAISE 'role is gone'; END $$
  b_groups: SELECT count(*) FROM pg_auth_members WHERE member = 'stayer'::regrole
  b_both: DROP OWNED BY leaver, stayer; DROP ROLE stayer, leaver
  b_rest: DROP ROLE stayer
  b_roles: SELECT count(*) FROM pg_roles WHERE rolname IN ('leaver', 'stayer')
permutation a_owner b_drop a_commit b_both
----
a_owner: ALTER TABLE
b_drop: waits
a_commit: COMMIT
b_drop: ERROR 2BP01 role "leaver" cannot be dropped because some objects depend on it
b_both: DROP ROLE

permutation a_column b_drop a_commit b_both
----
a_column: GRANT
b_drop: waits
a_commit: COMMIT
b_drop: ERROR 2BP01 role "leaver" cannot be dropped because some objects depend on it
b_both: DROP ROLE

permutation a_policy b_drop a_commit b_both
----
a_policy: CREATE POLICY
b_drop: waits
a_commit: COMMIT
b_drop: ERROR 2BP01 role "leaver" cannot be dropped because some objects depend on it
b_both: DROP ROLE

permutation a_default b_drop a_commit b_both
----
a_default: ALTER DEFAULT PRIVILEGES
b_drop: waits
a_commit: COMMIT
b_drop: ERROR 2BP01 role "leaver" cannot be dropped because some objects depend on it
b_both: DROP ROLE

permutation a_blob b_drop a_commit b_both
----
a_blob: (t)
b_drop: waits
a_commit: COMMIT
b_drop: ERROR 2BP01 role "leaver" cannot be dropped because some objects depend on it
b_both: DROP ROLE

permutation a_owner b_drop a_rollback b_rest
----
a_owner: ALTER TABLE
b_drop: waits
a_rollback: ROLLBACK
b_drop: DROP ROLE
b_rest: DROP ROLE

permutation a_drop b_grant a_commit b_rest
----
a_drop: DROP ROLE
b_grant: waits
a_commit: COMMIT
b_grant: ERROR P0001 role is gone
b_rest: DROP ROLE

permutation a_drop b_grant a_rollback b_both
----
a_drop: DROP ROLE
b_grant: waits
a_rollback: ROLLBACK
b_grant: DO
b_both: DROP ROLE

permutation a_member a_commit b_both b_roles
----
a_member: GRANT ROLE
a_commit: COMMIT
b_both: DROP ROLE
b_roles: (0)

# PostgreSQL 15 does not wait, and keeps a membership in the dropped role.
permutation a_member b_drop a_commit b_groups b_rest
----
a_member: GRANT ROLE
b_drop: DROP ROLE
a_commit: COMMIT
b_groups: (1)
b_rest: DROP ROLE
---- aerolith
a_member: GRANT ROLE
b_drop: waits
a_commit: COMMIT
b_drop: DROP ROLE
b_groups: (0)
b_rest: DROP ROLE
