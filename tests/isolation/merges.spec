# MERGE and a row that another transaction changes, takes away or puts there meanwhile.
setup
  CREATE TABLE t (id int PRIMARY KEY, n int, note text)
  INSERT INTO t VALUES (1, 160, 'first'), (2, 250, 'second')
  CREATE TABLE s (id int, least int)
  INSERT INTO s VALUES (1, 100), (3, 0)
levels read committed, repeatable read
session a
  setup: BEGIN ISOLATION LEVEL $level
  a_add: UPDATE t SET n = n + 100 WHERE id = 1
  a_low: UPDATE t SET n = 50 WHERE id = 1
  a_key: UPDATE t SET id = 9 WHERE id = 1
  a_twice: UPDATE t SET n = n - 1 WHERE id = 1
  a_delete: DELETE FROM t WHERE id = 1
  a_insert: INSERT INTO t VALUES (3, 0, 'other')
  a_reinsert: INSERT INTO t VALUES (1, 0, 'again')
  a_lock: SELECT id FROM t WHERE id = 1 FOR UPDATE
  a_commit: COMMIT
  a_rollback: ROLLBACK
session b
  setup: BEGIN ISOLATION LEVEL $level
  b_merge: MERGE INTO t USING s ON t.id = s.id AND t.n >= s.least
    WHEN MATCHED AND n < 200 THEN UPDATE SET n = t.n * 2, note = 'below 200'
    WHEN MATCHED AND n < 1000 THEN UPDATE SET note = 'below 1000'
    WHEN NOT MATCHED THEN INSERT VALUES (s.id + 100, 0, 'not matched')
  b_delete: MERGE INTO t USING s ON t.id = s.id
    WHEN MATCHED AND n < 200 THEN DELETE
    WHEN MATCHED THEN UPDATE SET note = 'was not deleted'
    WHEN NOT MATCHED AND s.id = 1 THEN INSERT VALUES (101, 0, 'not matched')
  b_turned: MERGE INTO t USING s ON t.id = s.id
    WHEN MATCHED AND n < 200 THEN UPDATE SET note = 'low'
    WHEN MATCHED THEN DELETE
  b_only: MERGE INTO t USING s ON t.id = s.id AND t.n >= s.least WHEN MATCHED THEN UPDATE SET note = 'matched'
  b_nothing: MERGE INTO t USING s ON t.id = s.id WHEN MATCHED AND n > 1000 THEN DELETE WHEN MATCHED THEN DO NOTHING
  b_upsert: MERGE INTO t USING s ON t.id = s.id WHEN MATCHED THEN UPDATE SET note = 'matched' WHEN NOT MATCHED THEN INSERT VALUES (s.id, 1, 'merged')
  b_twice: MERGE INTO t USING (VALUES (1, 1), (1, 2)) v(id, n) ON t.id = v.id AND t.n < 200 WHEN MATCHED THEN UPDATE SET n = 1000 WHEN NOT MATCHED THEN INSERT VALUES (100 + v.n)
  b_many: MERGE INTO t USING generate_series(1, 3000) g ON t.id = 1 AND g IN (1, 3000)
    WHEN MATCHED THEN UPDATE SET note = 'matched'
    WHEN NOT MATCHED AND g = 1 THEN INSERT VALUES (1, 0, 'anew')
  b_rows: SELECT * FROM t ORDER BY id
  b_rollback: ROLLBACK

# The clauses are looked through again.
permutation a_add b_merge a_commit b_rows
---- read committed
a_add: UPDATE 1
b_merge: waits
a_commit: COMMIT
b_merge: MERGE 2
b_rows: (1, 260, below 1000) (2, 250, second) (103, 0, not matched)
---- repeatable read
a_add: UPDATE 1
b_merge: waits
a_commit: COMMIT
b_merge: ERROR 40001 could not serialize access due to concurrent update
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

permutation a_add b_merge a_rollback b_rows
---- read committed
a_add: UPDATE 1
b_merge: waits
a_rollback: ROLLBACK
b_merge: MERGE 2
b_rows: (1, 320, below 200) (2, 250, second) (103, 0, not matched)
---- repeatable read
a_add: UPDATE 1
b_merge: waits
a_rollback: ROLLBACK
b_merge: MERGE 2
b_rows: (1, 320, below 200) (2, 250, second) (103, 0, not matched)

permutation a_add b_delete a_commit b_rows
---- read committed
a_add: UPDATE 1
b_delete: waits
a_commit: COMMIT
b_delete: MERGE 1
b_rows: (1, 260, was not deleted) (2, 250, second)
---- repeatable read
a_add: UPDATE 1
b_delete: waits
a_commit: COMMIT
b_delete: ERROR 40001 could not serialize access due to concurrent update
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

permutation a_add b_turned a_commit b_rows
---- read committed
a_add: UPDATE 1
b_turned: waits
a_commit: COMMIT
b_turned: MERGE 1
b_rows: (2, 250, second)
---- repeatable read
a_add: UPDATE 1
b_turned: waits
a_commit: COMMIT
b_turned: ERROR 40001 could not serialize access due to concurrent update
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

# The row does not match any more, or is gone.
permutation a_low b_merge a_commit b_rows
---- read committed
a_low: UPDATE 1
b_merge: waits
a_commit: COMMIT
b_merge: MERGE 2
b_rows: (1, 50, first) (2, 250, second) (101, 0, not matched) (103, 0, not matched)
---- repeatable read
a_low: UPDATE 1
b_merge: waits
a_commit: COMMIT
b_merge: ERROR 40001 could not serialize access due to concurrent update
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

permutation a_low b_only a_commit b_rows
---- read committed
a_low: UPDATE 1
b_only: waits
a_commit: COMMIT
b_only: MERGE 0
b_rows: (1, 50, first) (2, 250, second)
---- repeatable read
a_low: UPDATE 1
b_only: waits
a_commit: COMMIT
b_only: ERROR 40001 could not serialize access due to concurrent update
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

permutation a_key b_merge a_commit b_rows
---- read committed
a_key: UPDATE 1
b_merge: waits
a_commit: COMMIT
b_merge: MERGE 2
b_rows: (2, 250, second) (9, 160, first) (101, 0, not matched) (103, 0, not matched)
---- repeatable read
a_key: UPDATE 1
b_merge: waits
a_commit: COMMIT
b_merge: ERROR 40001 could not serialize access due to concurrent update
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

permutation a_key b_only a_commit b_rows
---- read committed
a_key: UPDATE 1
b_only: waits
a_commit: COMMIT
b_only: MERGE 0
b_rows: (2, 250, second) (9, 160, first)
---- repeatable read
a_key: UPDATE 1
b_only: waits
a_commit: COMMIT
b_only: ERROR 40001 could not serialize access due to concurrent update
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

permutation a_delete b_merge a_commit b_rows
---- read committed
a_delete: DELETE 1
b_merge: waits
a_commit: COMMIT
b_merge: MERGE 2
b_rows: (2, 250, second) (101, 0, not matched) (103, 0, not matched)
---- repeatable read
a_delete: DELETE 1
b_merge: waits
a_commit: COMMIT
b_merge: ERROR 40001 could not serialize access due to concurrent delete
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

permutation a_delete b_delete a_commit b_rows
---- read committed
a_delete: DELETE 1
b_delete: waits
a_commit: COMMIT
b_delete: MERGE 1
b_rows: (2, 250, second) (101, 0, not matched)
---- repeatable read
a_delete: DELETE 1
b_delete: waits
a_commit: COMMIT
b_delete: ERROR 40001 could not serialize access due to concurrent delete
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

permutation a_delete a_reinsert b_delete a_commit b_rows
---- read committed
a_delete: DELETE 1
a_reinsert: INSERT 0 1
b_delete: waits
a_commit: COMMIT
b_delete: MERGE 1
b_rows: (1, 0, again) (2, 250, second) (101, 0, not matched)
---- repeatable read
a_delete: DELETE 1
a_reinsert: INSERT 0 1
b_delete: waits
a_commit: COMMIT
b_delete: ERROR 40001 could not serialize access due to concurrent delete
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

permutation a_key a_twice b_merge a_commit b_rows
---- read committed
a_key: UPDATE 1
a_twice: UPDATE 0
b_merge: waits
a_commit: COMMIT
b_merge: MERGE 2
b_rows: (2, 250, second) (9, 160, first) (101, 0, not matched) (103, 0, not matched)
---- repeatable read
a_key: UPDATE 1
a_twice: UPDATE 0
b_merge: waits
a_commit: COMMIT
b_merge: ERROR 40001 could not serialize access due to concurrent update
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

# Only rows that are changed are waited for.
permutation a_add b_nothing b_rows a_commit
---- read committed
a_add: UPDATE 1
b_nothing: MERGE 0
b_rows: (1, 160, first) (2, 250, second)
a_commit: COMMIT
---- repeatable read
a_add: UPDATE 1
b_nothing: MERGE 0
b_rows: (1, 160, first) (2, 250, second)
a_commit: COMMIT

permutation a_lock b_upsert a_commit b_rows
---- read committed
a_lock: (1)
b_upsert: waits
a_commit: COMMIT
b_upsert: MERGE 2
b_rows: (1, 160, matched) (2, 250, second) (3, 1, merged)
---- repeatable read
a_lock: (1)
b_upsert: waits
a_commit: COMMIT
b_upsert: MERGE 2
b_rows: (1, 160, matched) (2, 250, second) (3, 1, merged)

# Another has put a row there.
permutation a_insert b_upsert a_commit b_rollback
---- read committed
a_insert: INSERT 0 1
b_upsert: waits
a_commit: COMMIT
b_upsert: ERROR 23505 duplicate key value violates unique constraint "t_pkey"
b_rollback: ROLLBACK
---- repeatable read
a_insert: INSERT 0 1
b_upsert: waits
a_commit: COMMIT
b_upsert: ERROR 23505 duplicate key value violates unique constraint "t_pkey"
b_rollback: ROLLBACK

permutation a_insert b_upsert a_rollback b_rows
---- read committed
a_insert: INSERT 0 1
b_upsert: waits
a_rollback: ROLLBACK
b_upsert: MERGE 2
b_rows: (1, 160, matched) (2, 250, second) (3, 1, merged)
---- repeatable read
a_insert: INSERT 0 1
b_upsert: waits
a_rollback: ROLLBACK
b_upsert: MERGE 2
b_rows: (1, 160, matched) (2, 250, second) (3, 1, merged)

# A row that is matched twice, changed meanwhile.
permutation a_twice b_twice a_commit b_rollback
---- read committed
a_twice: UPDATE 1
b_twice: waits
a_commit: COMMIT
b_twice: ERROR 21000 MERGE command cannot affect row a second time
b_rollback: ROLLBACK
---- repeatable read
a_twice: UPDATE 1
b_twice: waits
a_commit: COMMIT
b_twice: ERROR 40001 could not serialize access due to concurrent update
b_rollback: ROLLBACK

permutation a_add b_twice a_commit b_rows
---- read committed
a_add: UPDATE 1
b_twice: waits
a_commit: COMMIT
b_twice: MERGE 2
b_rows: (1, 260, first) (2, 250, second) (101, NULL, NULL) (102, NULL, NULL)
---- repeatable read
a_add: UPDATE 1
b_twice: waits
a_commit: COMMIT
b_twice: ERROR 40001 could not serialize access due to concurrent update
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block

# What the statement has put there itself it does not match.
permutation a_delete b_many a_commit b_rows
---- read committed
a_delete: DELETE 1
b_many: waits
a_commit: COMMIT
b_many: MERGE 1
b_rows: (1, 0, anew) (2, 250, second)
---- repeatable read
a_delete: DELETE 1
b_many: waits
a_commit: COMMIT
b_many: ERROR 40001 could not serialize access due to concurrent delete
b_rows: ERROR 25P02 current transaction is aborted, commands ignored until end of transaction block
