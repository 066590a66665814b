# A snapshot of transaction IDs agrees with the rows that the statement sees. A sequence publishes the running ID.
setup
  CREATE TABLE event (id bigint DEFAULT txid_current())
  CREATE SEQUENCE published
  CREATE VIEW seen AS SELECT txid_visible_in_snapshot(last_value, txid_current_snapshot()), txid_status(last_value),
    EXISTS (SELECT FROM event WHERE id = last_value) FROM published
levels read committed, repeatable read
session a
  setup: BEGIN
  a_insert: SAVEPOINT s; SELECT setval('published', txid_current()); ROLLBACK TO s; INSERT INTO event DEFAULT VALUES
  a_commit: COMMIT
  a_rollback: ROLLBACK
session b
  b_insert: INSERT INTO event DEFAULT VALUES
session c
  setup: BEGIN ISOLATION LEVEL $level
  c_look: TABLE seen
  c_declare: DECLARE earlier CURSOR FOR TABLE seen
  c_fetch: FETCH earlier

permutation a_insert b_insert c_look c_declare a_commit c_look c_fetch
---- read committed
a_insert: INSERT 0 1
b_insert: INSERT 0 1
c_look: (f, in progress, f)
c_declare: DECLARE CURSOR
a_commit: COMMIT
c_look: (t, committed, t)
c_fetch: (f, committed, f)
---- repeatable read
a_insert: INSERT 0 1
b_insert: INSERT 0 1
c_look: (f, in progress, f)
c_declare: DECLARE CURSOR
a_commit: COMMIT
c_look: (f, committed, f)
c_fetch: (f, committed, f)

permutation a_insert c_look a_rollback c_look
---- read committed
a_insert: INSERT 0 1
c_look: (f, in progress, f)
a_rollback: ROLLBACK
c_look: (t, aborted, f)
---- repeatable read
a_insert: INSERT 0 1
c_look: (f, in progress, f)
a_rollback: ROLLBACK
c_look: (f, aborted, f)
