# A membership never outlasts the ADMIN option of its grantor. Roles outlive the schema of a permutation, so each one ends
# with the roles dropped.
setup
  CREATE ROLE team
  CREATE ROLE deputy
  CREATE ROLE app
  GRANT team TO deputy WITH ADMIN OPTION
session a
  setup: BEGIN
  a_grant: SET LOCAL ROLE deputy; GRANT team TO app
  a_commit: COMMIT
session b
  b_revoke: REVOKE team FROM deputy
  b_cascade: REVOKE team FROM deputy CASCADE
  b_drop: DROP ROLE deputy
  b_members: SELECT count(*) FROM pg_auth_members WHERE roleid = 'team'::regrole
  b_end: DROP ROLE team, deputy, app

permutation a_grant b_revoke a_commit b_members b_end
----
a_grant: GRANT ROLE
b_revoke: waits
a_commit: COMMIT
b_revoke: ERROR 2BP01 dependent privileges exist
b_members: (2)
b_end: DROP ROLE

permutation a_grant b_cascade a_commit b_members b_end
----
a_grant: GRANT ROLE
b_cascade: waits
a_commit: COMMIT
b_cascade: REVOKE ROLE
b_members: (0)
b_end: DROP ROLE

permutation a_grant b_drop a_commit b_members b_end
----
a_grant: GRANT ROLE
b_drop: waits
a_commit: COMMIT
b_drop: ERROR 2BP01 role "deputy" cannot be dropped because some objects depend on it
b_members: (2)
b_end: DROP ROLE
