# A statement that does not read a large value keeps the one that a concurrent transaction has written.
setup
  CREATE TABLE t (id int PRIMARY KEY, hits int CHECK (hits < 100), body text)
  INSERT INTO t VALUES (1, 0, repeat('old', 100000))
  CREATE FUNCTION look() RETURNS trigger LANGUAGE plpgsql STABLE AS $$ BEGIN PERFORM md5(body) FROM t; RETURN NULL; END $$
  CREATE TRIGGER look AFTER UPDATE ON t EXECUTE FUNCTION look()
session a
  a_begin: BEGIN
  a_replace: UPDATE t SET body = repeat('new', 50000)
  a_shorten: UPDATE t SET body = 'tiny'
  a_commit: COMMIT
session b
  b_repeatable: BEGIN ISOLATION LEVEL REPEATABLE READ
  b_read: SELECT hits, right(body, 3), length(body) FROM t
  b_count: UPDATE t SET hits = hits + 1
  b_upsert: INSERT INTO t VALUES (1, 0, '') ON CONFLICT (id) DO UPDATE SET hits = t.hits + 1
  b_merge: MERGE INTO t USING (VALUES (1)) s (id) ON t.id = s.id WHEN MATCHED THEN UPDATE SET hits = hits + 1
  b_delete: DELETE FROM t
  b_lock: SELECT right(body, 3) FROM t FOR UPDATE
  b_commit: COMMIT
session c
  c_vacuum: VACUUM t

permutation a_begin a_replace b_count a_commit b_read
----
a_begin: BEGIN
a_replace: UPDATE 1
b_count: waits
a_commit: COMMIT
b_count: UPDATE 1
b_read: (1, new, 150000)

permutation a_begin a_shorten b_count a_commit b_read
----
a_begin: BEGIN
a_shorten: UPDATE 1
b_count: waits
a_commit: COMMIT
b_count: UPDATE 1
b_read: (1, iny, 4)

permutation a_begin a_replace b_upsert a_commit b_read
----
a_begin: BEGIN
a_replace: UPDATE 1
b_upsert: waits
a_commit: COMMIT
b_upsert: INSERT 0 1
b_read: (1, new, 150000)

permutation a_begin a_replace b_merge a_commit b_read
----
a_begin: BEGIN
a_replace: UPDATE 1
b_merge: waits
a_commit: COMMIT
b_merge: MERGE 1
b_read: (1, new, 150000)

permutation a_begin a_replace b_delete a_commit b_read
----
a_begin: BEGIN
a_replace: UPDATE 1
b_delete: waits
a_commit: COMMIT
b_delete: DELETE 1
b_read: no rows

permutation a_begin a_replace b_lock a_commit
----
a_begin: BEGIN
a_replace: UPDATE 1
b_lock: waits
a_commit: COMMIT
b_lock: (new)

permutation b_repeatable b_read a_replace c_vacuum b_read b_commit b_read
----
b_repeatable: BEGIN
b_read: (0, old, 300000)
a_replace: UPDATE 1
c_vacuum: VACUUM
b_read: (0, old, 300000)
b_commit: COMMIT
b_read: (0, new, 150000)
