# A writer at a lower isolation level causes no read/write conflict for a SERIALIZABLE transaction.
setup
  CREATE TABLE parent (id int PRIMARY KEY);
  CREATE TABLE child (parent int REFERENCES parent ON DELETE CASCADE);
  INSERT INTO parent VALUES (1), (2);
  INSERT INTO child VALUES (1)
session a
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  a_count: SELECT count(*) FROM parent
  a_insert: INSERT INTO parent VALUES (3); COMMIT
  a_delete: DELETE FROM parent WHERE id = 1; COMMIT
session b
  b_insert: INSERT INTO parent VALUES (4)
  b_leave: UPDATE child SET parent = 2
  b_remove: DELETE FROM child
  b_skew: BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO parent SELECT count(*) + 10 FROM parent; COMMIT
  b_children: SELECT count(*) FROM child

permutation a_count b_insert a_insert
----
a_count: (2)
b_insert: INSERT 0 1
a_insert: COMMIT

permutation a_count b_insert b_skew a_insert
----
a_count: (2)
b_insert: INSERT 0 1
b_skew: COMMIT
a_insert: ERROR 40001 could not serialize access due to read/write dependencies among transactions

permutation a_count b_leave a_delete b_children
----
a_count: (2)
b_leave: UPDATE 1
a_delete: COMMIT
b_children: (1)

permutation a_count b_remove a_delete b_children
----
a_count: (2)
b_remove: DELETE 1
a_delete: COMMIT
b_children: (0)
