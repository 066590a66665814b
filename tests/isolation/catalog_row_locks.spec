# A locking clause on a system catalog conflicts with changes of the object's definition.
setup
  CREATE TABLE t (n int)
session a
  setup: BEGIN
  a_share: SELECT relname FROM pg_class WHERE oid = 't'::regclass FOR SHARE
  a_key_share: SELECT relname FROM pg_class WHERE oid = 't'::regclass FOR KEY SHARE
  a_commit: COMMIT
session b
  setup: BEGIN
  b_grant: GRANT SELECT ON t TO PUBLIC
  b_drop: DROP TABLE t
  b_commit: COMMIT

permutation a_share b_grant a_commit b_commit
----
a_share: (t)
b_grant: waits
a_commit: COMMIT
b_grant: GRANT
b_commit: COMMIT

permutation a_key_share b_grant b_drop a_commit b_commit
----
a_key_share: (t)
b_grant: GRANT
b_drop: waits
a_commit: COMMIT
b_drop: DROP TABLE
b_commit: COMMIT

permutation b_drop a_share b_commit a_commit
----
b_drop: DROP TABLE
a_share: waits
b_commit: COMMIT
a_share: no rows
a_commit: COMMIT
