# What the deletion or a new key of a row does to rows that refer to it, when those are changed at the same time.
setup
  CREATE TABLE p (id int PRIMARY KEY, n int);
  CREATE TABLE gone (id int PRIMARY KEY, p int REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE, n int);
  CREATE TABLE loose (id int PRIMARY KEY, p int REFERENCES p ON DELETE SET NULL ON UPDATE SET NULL);
  CREATE TABLE held (id int PRIMARY KEY, p int REFERENCES p);
  INSERT INTO p VALUES (1, 0), (2, 0), (3, 0);
  INSERT INTO gone VALUES (1, 1, 0);
  INSERT INTO loose VALUES (1, 2)
levels read committed, repeatable read, serializable
session a
  setup: BEGIN ISOLATION LEVEL $level
  a_look: SELECT count(*) FROM p
  a_delete: DELETE FROM p WHERE id = 1
  a_delete_loose: DELETE FROM p WHERE id = 2
  a_delete_held: DELETE FROM p WHERE id = 3
  a_move: UPDATE p SET id = 10 WHERE id = 1
  a_commit: COMMIT
session b
  b_begin: BEGIN
  b_add: INSERT INTO gone VALUES (2, 1, 0)
  b_count: UPDATE gone SET n = n + 1
  b_leave: UPDATE gone SET p = 3
  b_add_loose: INSERT INTO loose VALUES (2, 2)
  b_add_held: INSERT INTO held VALUES (1, 3)
  b_commit: COMMIT
session look
  see: SELECT (SELECT string_agg(concat(id, ' of ', p, ': ', n), '; ' ORDER BY id) FROM gone), (SELECT string_agg(concat(id, ' of ', p), '; ' ORDER BY id) FROM loose), (SELECT count(*) FROM held)

permutation a_look b_add a_delete a_commit see
---- read committed
a_look: (3)
b_add: INSERT 0 1
a_delete: DELETE 1
a_commit: COMMIT
see: (NULL, 1 of 2, 0)
---- repeatable read
a_look: (3)
b_add: INSERT 0 1
a_delete: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 0; 2 of 1: 0, 1 of 2, 0)
---- serializable
a_look: (3)
b_add: INSERT 0 1
a_delete: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 0; 2 of 1: 0, 1 of 2, 0)

permutation a_look b_count a_delete a_commit see
---- read committed
a_look: (3)
b_count: UPDATE 1
a_delete: DELETE 1
a_commit: COMMIT
see: (NULL, 1 of 2, 0)
---- repeatable read
a_look: (3)
b_count: UPDATE 1
a_delete: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 1, 1 of 2, 0)
---- serializable
a_look: (3)
b_count: UPDATE 1
a_delete: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 1, 1 of 2, 0)

permutation a_look b_add a_move a_commit see
---- read committed
a_look: (3)
b_add: INSERT 0 1
a_move: UPDATE 1
a_commit: COMMIT
see: (1 of 10: 0; 2 of 10: 0, 1 of 2, 0)
---- repeatable read
a_look: (3)
b_add: INSERT 0 1
a_move: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 0; 2 of 1: 0, 1 of 2, 0)
---- serializable
a_look: (3)
b_add: INSERT 0 1
a_move: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 0; 2 of 1: 0, 1 of 2, 0)

permutation a_look b_count a_move a_commit see
---- read committed
a_look: (3)
b_count: UPDATE 1
a_move: UPDATE 1
a_commit: COMMIT
see: (1 of 10: 1, 1 of 2, 0)
---- repeatable read
a_look: (3)
b_count: UPDATE 1
a_move: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 1, 1 of 2, 0)
---- serializable
a_look: (3)
b_count: UPDATE 1
a_move: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 1, 1 of 2, 0)

permutation a_look b_add_loose a_delete_loose a_commit see
---- read committed
a_look: (3)
b_add_loose: INSERT 0 1
a_delete_loose: DELETE 1
a_commit: COMMIT
see: (1 of 1: 0, 1 of ; 2 of , 0)
---- repeatable read
a_look: (3)
b_add_loose: INSERT 0 1
a_delete_loose: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 0, 1 of 2; 2 of 2, 0)
---- serializable
a_look: (3)
b_add_loose: INSERT 0 1
a_delete_loose: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 0, 1 of 2; 2 of 2, 0)

permutation a_look b_add_held a_delete_held a_commit see
---- read committed
a_look: (3)
b_add_held: INSERT 0 1
a_delete_held: ERROR 23503 update or delete on table "p" violates foreign key constraint "held_p_fkey" on table "held"
a_commit: ROLLBACK
see: (1 of 1: 0, 1 of 2, 1)
---- repeatable read
a_look: (3)
b_add_held: INSERT 0 1
a_delete_held: ERROR 23503 update or delete on table "p" violates foreign key constraint "held_p_fkey" on table "held"
a_commit: ROLLBACK
see: (1 of 1: 0, 1 of 2, 1)
---- serializable
a_look: (3)
b_add_held: INSERT 0 1
a_delete_held: ERROR 23503 update or delete on table "p" violates foreign key constraint "held_p_fkey" on table "held"
a_commit: ROLLBACK
see: (1 of 1: 0, 1 of 2, 1)

permutation b_begin b_add a_delete b_commit a_commit see
---- read committed
b_begin: BEGIN
b_add: INSERT 0 1
a_delete: waits
b_commit: COMMIT
a_delete: DELETE 1
a_commit: COMMIT
see: (NULL, 1 of 2, 0)
---- repeatable read
b_begin: BEGIN
b_add: INSERT 0 1
a_delete: waits
b_commit: COMMIT
a_delete: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 0; 2 of 1: 0, 1 of 2, 0)
---- serializable
b_begin: BEGIN
b_add: INSERT 0 1
a_delete: waits
b_commit: COMMIT
a_delete: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 0; 2 of 1: 0, 1 of 2, 0)

permutation b_begin b_count a_delete b_commit a_commit see
---- read committed
b_begin: BEGIN
b_count: UPDATE 1
a_delete: waits
b_commit: COMMIT
a_delete: DELETE 1
a_commit: COMMIT
see: (NULL, 1 of 2, 0)
---- repeatable read
b_begin: BEGIN
b_count: UPDATE 1
a_delete: waits
b_commit: COMMIT
a_delete: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 1, 1 of 2, 0)
---- serializable
b_begin: BEGIN
b_count: UPDATE 1
a_delete: waits
b_commit: COMMIT
a_delete: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 1: 1, 1 of 2, 0)

permutation b_begin b_leave a_move b_commit a_commit see
---- read committed
b_begin: BEGIN
b_leave: UPDATE 1
a_move: waits
b_commit: COMMIT
a_move: UPDATE 1
a_commit: COMMIT
see: (1 of 3: 0, 1 of 2, 0)
---- repeatable read
b_begin: BEGIN
b_leave: UPDATE 1
a_move: waits
b_commit: COMMIT
a_move: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 3: 0, 1 of 2, 0)
---- serializable
b_begin: BEGIN
b_leave: UPDATE 1
a_move: waits
b_commit: COMMIT
a_move: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK
see: (1 of 3: 0, 1 of 2, 0)

permutation b_begin b_add_held a_delete_held b_commit a_commit see
---- read committed
b_begin: BEGIN
b_add_held: INSERT 0 1
a_delete_held: waits
b_commit: COMMIT
a_delete_held: ERROR 23503 update or delete on table "p" violates foreign key constraint "held_p_fkey" on table "held"
a_commit: ROLLBACK
see: (1 of 1: 0, 1 of 2, 1)
---- repeatable read
b_begin: BEGIN
b_add_held: INSERT 0 1
a_delete_held: waits
b_commit: COMMIT
a_delete_held: ERROR 23503 update or delete on table "p" violates foreign key constraint "held_p_fkey" on table "held"
a_commit: ROLLBACK
see: (1 of 1: 0, 1 of 2, 1)
---- serializable
b_begin: BEGIN
b_add_held: INSERT 0 1
a_delete_held: waits
b_commit: COMMIT
a_delete_held: ERROR 23503 update or delete on table "p" violates foreign key constraint "held_p_fkey" on table "held"
a_commit: ROLLBACK
see: (1 of 1: 0, 1 of 2, 1)

permutation a_delete b_add a_commit see
---- read committed
a_delete: DELETE 1
b_add: waits
a_commit: COMMIT
b_add: ERROR 23503 insert or update on table "gone" violates foreign key constraint "gone_p_fkey"
see: (NULL, 1 of 2, 0)
---- repeatable read
a_delete: DELETE 1
b_add: waits
a_commit: COMMIT
b_add: ERROR 23503 insert or update on table "gone" violates foreign key constraint "gone_p_fkey"
see: (NULL, 1 of 2, 0)
---- serializable
a_delete: DELETE 1
b_add: waits
a_commit: COMMIT
b_add: ERROR 23503 insert or update on table "gone" violates foreign key constraint "gone_p_fkey"
see: (NULL, 1 of 2, 0)

permutation a_move b_add a_commit see
---- read committed
a_move: UPDATE 1
b_add: waits
a_commit: COMMIT
b_add: ERROR 23503 insert or update on table "gone" violates foreign key constraint "gone_p_fkey"
see: (1 of 10: 0, 1 of 2, 0)
---- repeatable read
a_move: UPDATE 1
b_add: waits
a_commit: COMMIT
b_add: ERROR 23503 insert or update on table "gone" violates foreign key constraint "gone_p_fkey"
see: (1 of 10: 0, 1 of 2, 0)
---- serializable
a_move: UPDATE 1
b_add: waits
a_commit: COMMIT
b_add: ERROR 23503 insert or update on table "gone" violates foreign key constraint "gone_p_fkey"
see: (1 of 10: 0, 1 of 2, 0)
