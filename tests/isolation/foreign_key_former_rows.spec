# A cascading deletion ignores rows that have stopped referring to the key since its snapshot.
# mixed_levels.spec covers SERIALIZABLE.
setup
  CREATE TABLE p (id int PRIMARY KEY, n int);
  CREATE TABLE gone (id int PRIMARY KEY, p int REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE, n int);
  CREATE TABLE loose (id int PRIMARY KEY, p int REFERENCES p ON DELETE SET NULL ON UPDATE SET NULL);
  CREATE TABLE held (id int PRIMARY KEY, p int REFERENCES p);
  INSERT INTO p VALUES (1, 0), (2, 0), (3, 0);
  INSERT INTO gone VALUES (1, 1, 0);
  INSERT INTO loose VALUES (1, 2)
levels read committed, repeatable read
session a
  setup: BEGIN ISOLATION LEVEL $level
  a_look: SELECT count(*) FROM p
  a_delete_and_commit: DELETE FROM p WHERE id = 1; COMMIT
session b
  b_leave: UPDATE gone SET p = 3
  b_remove: DELETE FROM gone
session look
  see: SELECT (SELECT string_agg(concat(id, ' of ', p, ': ', n), '; ' ORDER BY id) FROM gone), (SELECT string_agg(concat(id, ' of ', p), '; ' ORDER BY id) FROM loose), (SELECT count(*) FROM held)

permutation a_look b_leave a_delete_and_commit see
---- read committed
a_look: (3)
b_leave: UPDATE 1
a_delete_and_commit: COMMIT
see: (1 of 3: 0, 1 of 2, 0)
---- repeatable read
a_look: (3)
b_leave: UPDATE 1
a_delete_and_commit: COMMIT
see: (1 of 3: 0, 1 of 2, 0)

permutation a_look b_remove a_delete_and_commit see
---- read committed
a_look: (3)
b_remove: DELETE 1
a_delete_and_commit: COMMIT
see: (NULL, 1 of 2, 0)
---- repeatable read
a_look: (3)
b_remove: DELETE 1
a_delete_and_commit: COMMIT
see: (NULL, 1 of 2, 0)
