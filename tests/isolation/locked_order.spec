# FOR UPDATE returns the newer version of a row that it waited for, so a query above it has to sort again.
setup
  CREATE TABLE job (id int PRIMARY KEY, rank int)
  CREATE INDEX ON job (rank)
  INSERT INTO job VALUES (1, 1), (2, 2), (3, 3)
session a
  setup: BEGIN
  a_demote: UPDATE job SET rank = 9 WHERE id = 1
  a_commit: COMMIT
session b
  setup: SET enable_seqscan = off
  b_sorted: SELECT * FROM (SELECT id, rank FROM job FOR UPDATE) s ORDER BY rank LIMIT 2

permutation a_demote b_sorted a_commit
----
a_demote: UPDATE 1
b_sorted: waits
a_commit: COMMIT
b_sorted: (2, 2) (3, 3)
