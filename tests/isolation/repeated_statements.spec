# Statements that share requests with their later runs must wait, and see commits, as if each ran alone.
setup
  CREATE TABLE parent (id int PRIMARY KEY, code text UNIQUE)
  CREATE TABLE other (id int PRIMARY KEY)
  CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent, other int REFERENCES other)
  CREATE TABLE coded (id int PRIMARY KEY, code text REFERENCES parent (code) ON UPDATE CASCADE, n int)
  INSERT INTO parent SELECT g, 'c' || g FROM generate_series(1, 4) g
  INSERT INTO other VALUES (1), (2)
  INSERT INTO coded VALUES (1, 'c4', 0), (2, 'c3', 0)
  CREATE FUNCTION after_fetch(c refcursor) RETURNS bigint LANGUAGE plpgsql AS 'DECLARE seen bigint; BEGIN
    FOR i IN 1..3 LOOP IF i = 3 THEN MOVE c; END IF; SELECT sum(n) INTO seen FROM coded; END LOOP; RETURN seen; END'
session a
  setup: BEGIN
  a_lock_parent: SELECT id FROM parent WHERE id = 2 FOR UPDATE
  a_lock_other: SELECT id FROM other WHERE id = 1 FOR UPDATE
  a_child: INSERT INTO child VALUES (3)
  a_coded: INSERT INTO coded VALUES (13)
  a_first: UPDATE coded SET n = 1 WHERE id = 2
  a_second: UPDATE coded SET n = 1 WHERE id = 1
  a_commit: COMMIT
  a_rollback: ROLLBACK
session b
  b_loop: DO 'BEGIN FOR i IN 1..4 LOOP INSERT INTO child VALUES (i, i); END LOOP; END'
  b_upserts: DO 'BEGIN FOR i IN 1..4 LOOP INSERT INTO child VALUES (i, i) ON CONFLICT DO NOTHING; END LOOP; END'
  b_by_code: DO 'BEGIN FOR i IN 1..4 LOOP INSERT INTO coded VALUES (10 + i, ''c'' || i); END LOOP; END'
  b_two_keys: INSERT INTO child VALUES (1, 1, 1), (2, 2, 2)
  b_cascade: UPDATE parent SET code = 'new' || code WHERE id >= 3
  b_open: BEGIN; DECLARE held CURSOR FOR SELECT id FROM coded WHERE id = 2 FOR UPDATE
  b_fetch: SELECT after_fetch('held')
  b_commit: COMMIT

permutation a_lock_parent b_loop a_child a_rollback
----
a_lock_parent: (2)
b_loop: waits
a_child: INSERT 0 1
a_rollback: ROLLBACK
b_loop: DO

permutation a_lock_parent b_upserts a_child a_rollback
----
a_lock_parent: (2)
b_upserts: waits
a_child: INSERT 0 1
a_rollback: ROLLBACK
b_upserts: DO

permutation a_lock_parent b_by_code a_coded a_rollback
----
a_lock_parent: (2)
b_by_code: waits
a_coded: INSERT 0 1
a_rollback: ROLLBACK
b_by_code: DO

permutation a_lock_other b_two_keys a_lock_parent a_rollback
----
a_lock_other: (1)
b_two_keys: waits
a_lock_parent: (2)
a_rollback: ROLLBACK
b_two_keys: INSERT 0 2

permutation a_first b_cascade a_second a_commit
----
a_first: UPDATE 1
b_cascade: waits
a_second: UPDATE 1
a_commit: COMMIT
b_cascade: UPDATE 2

permutation a_first b_open b_fetch a_commit b_commit
----
a_first: UPDATE 1
b_open: DECLARE CURSOR
b_fetch: waits
a_commit: COMMIT
b_fetch: (1)
b_commit: COMMIT
