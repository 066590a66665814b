# A large document is read as one snapshot has it, and changed as it is by then.
setup
  CREATE TABLE t (id int PRIMARY KEY, doc jsonb)
  INSERT INTO t SELECT 1, jsonb_object_agg('k' || g, repeat('v', 200) || g) FROM generate_series(1, 300) g
  CREATE FUNCTION look() RETURNS trigger LANGUAGE plpgsql STABLE AS $$ BEGIN PERFORM md5(doc::text) FROM t; RETURN NULL; END $$
  CREATE TRIGGER look AFTER UPDATE ON t FOR EACH ROW EXECUTE FUNCTION look()
session a
  a_begin: BEGIN
  a_change: UPDATE t SET doc['k7'] = '"a"'
  a_commit: COMMIT
session b
  b_repeatable: BEGIN ISOLATION LEVEL REPEATABLE READ
  b_read: SELECT right(doc ->> 'k7', 2), right(doc ->> 'k250', 2), length(doc::text) FROM t
  b_change: UPDATE t SET doc['k250'] = '"b"' RETURNING doc ->> 'k7'
  b_upsert: INSERT INTO t VALUES (1, '{"k250": "b"}') ON CONFLICT (id) DO UPDATE SET doc = t.doc || excluded.doc
  b_lock: SELECT doc ->> 'k7' FROM t WHERE doc ? 'k250' FOR UPDATE
  b_commit: COMMIT
session c
  c_delete: DELETE FROM t
  c_vacuum: VACUUM t

permutation a_begin a_change b_change a_commit b_read
----
a_begin: BEGIN
a_change: UPDATE 1
b_change: waits
a_commit: COMMIT
b_change: (a)
b_read: (a, b, 63882)

permutation a_begin a_change b_upsert a_commit b_read
----
a_begin: BEGIN
a_change: UPDATE 1
b_upsert: waits
a_commit: COMMIT
b_upsert: INSERT 0 1
b_read: (a, b, 63882)

permutation a_begin a_change b_lock a_commit
----
a_begin: BEGIN
a_change: UPDATE 1
b_lock: waits
a_commit: COMMIT
b_lock: (a)

permutation b_repeatable b_read a_change c_delete c_vacuum b_read b_commit b_read
----
b_repeatable: BEGIN
b_read: (v7, 50, 64284)
a_change: UPDATE 1
c_delete: DELETE 1
c_vacuum: VACUUM
b_read: (v7, 50, 64284)
b_commit: COMMIT
b_read: no rows
