# Concurrent writers can neither overlap a temporal key nor uncover a referencing period.
setup
  CREATE TABLE k (id int4range, d int4range, PRIMARY KEY (id, d WITHOUT OVERLAPS));
  CREATE TABLE r (id int4range, d int4range, FOREIGN KEY (id, PERIOD d) REFERENCES k);
  INSERT INTO k VALUES ('[1,2)', '[0,5)'), ('[1,2)', '[5,10)')

levels read committed, repeatable read

session a
  setup: BEGIN ISOLATION LEVEL $level
  a_refer: INSERT INTO r VALUES ('[1,2)', '[3,8)')
  a_add: INSERT INTO k VALUES ('[1,2)', '[10,20)')
  a_commit: COMMIT

session b
  setup: BEGIN ISOLATION LEVEL $level
  b_shorten: UPDATE k SET d = '[5,6)' WHERE d = '[5,10)'
  b_add: INSERT INTO k VALUES ('[1,2)', '[15,25)')
  b_commit: COMMIT

permutation a_refer b_shorten a_commit b_commit
---- read committed
a_refer: INSERT 0 1
b_shorten: waits
a_commit: COMMIT
b_shorten: ERROR 23503 update or delete on table "k" violates foreign key constraint "r_id_d_fkey" on table "r"
b_commit: ROLLBACK
---- repeatable read
a_refer: INSERT 0 1
b_shorten: waits
a_commit: COMMIT
b_shorten: ERROR 23503 update or delete on table "k" violates foreign key constraint "r_id_d_fkey" on table "r"
b_commit: ROLLBACK

permutation b_shorten a_refer b_commit a_commit
---- read committed
b_shorten: UPDATE 1
a_refer: waits
b_commit: COMMIT
a_refer: ERROR 23503 insert or update on table "r" violates foreign key constraint "r_id_d_fkey"
a_commit: ROLLBACK
---- repeatable read
b_shorten: UPDATE 1
a_refer: waits
b_commit: COMMIT
a_refer: ERROR 40001 could not serialize access due to concurrent update
a_commit: ROLLBACK

permutation a_add b_add a_commit b_commit
---- read committed
a_add: INSERT 0 1
b_add: waits
a_commit: COMMIT
b_add: ERROR 23P01 conflicting key value violates exclusion constraint "k_pkey"
b_commit: ROLLBACK
---- repeatable read
a_add: INSERT 0 1
b_add: waits
a_commit: COMMIT
b_add: ERROR 23P01 conflicting key value violates exclusion constraint "k_pkey"
b_commit: ROLLBACK
