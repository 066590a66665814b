# A concurrent change can separate a matched pair into two rows, each with its own action.
setup
  CREATE TABLE t (id int PRIMARY KEY, k int, note text);
  INSERT INTO t VALUES (1, 1, 'a'), (2, 2, 'b');
  CREATE TABLE p (LIKE t) PARTITION BY LIST (id);
  CREATE TABLE p1 PARTITION OF p DEFAULT;
  INSERT INTO p TABLE t

session a
  setup: BEGIN
  a_rekey: UPDATE t SET k = k + 10, note = 'moved'
  a_rekey_partition: UPDATE p SET k = k + 10
  a_edit: UPDATE t SET note = 'edited'
  a_delete: DELETE FROM t
  a_commit: COMMIT

session b
  b_merge: WITH m AS (MERGE INTO t USING (VALUES (1)) s(k) ON t.k = s.k
      WHEN MATCHED THEN UPDATE SET note = 'matched'
      WHEN NOT MATCHED THEN INSERT VALUES (9, s.k, 'new')
      WHEN NOT MATCHED BY SOURCE THEN UPDATE SET note = 'orphan'
      RETURNING id, old.note, new.note) SELECT * FROM m ORDER BY id
  b_merge_partition: WITH m AS (MERGE INTO p USING (VALUES (1)) s(k) ON p.k = s.k
      WHEN MATCHED THEN UPDATE SET note = 'matched'
      WHEN NOT MATCHED THEN INSERT VALUES (9, s.k, 'new')
      WHEN NOT MATCHED BY SOURCE THEN DELETE
      RETURNING id, merge_action()) SELECT * FROM m ORDER BY id
  b_update: UPDATE t SET note = 'mine' WHERE id = 1 RETURNING old.note

permutation a_rekey b_merge a_commit
----
a_rekey: UPDATE 2
b_merge: waits
a_commit: COMMIT
b_merge: (1, moved, orphan) (2, moved, orphan) (9, NULL, new)

permutation a_edit b_merge a_commit
----
a_edit: UPDATE 2
b_merge: waits
a_commit: COMMIT
b_merge: (1, edited, matched) (2, edited, orphan)

# Not PostgreSQL's result: it inserts a second row (findings/postgresql-merge-inserts-absent-source-row.sh).
permutation a_delete b_merge a_commit
----
a_delete: DELETE 2
b_merge: waits
a_commit: COMMIT
b_merge: (9, NULL, new)

permutation a_rekey_partition b_merge_partition a_commit
----
a_rekey_partition: UPDATE 2
b_merge_partition: waits
a_commit: COMMIT
b_merge_partition: (1, DELETE) (2, DELETE) (9, INSERT)

permutation a_edit b_update a_commit
----
a_edit: UPDATE 2
b_update: waits
a_commit: COMMIT
b_update: (edited)
