# A query that waited for a row lock does not evaluate its conditions on a new row version that the view hides.
setup
  CREATE TABLE note (id int PRIMARY KEY, who text, body text)
  INSERT INTO note VALUES (1, 'me', '1'), (2, 'me', '2')
  CREATE VIEW mine WITH (security_barrier) AS SELECT * FROM (SELECT * FROM note) n WHERE who = 'me'
session a
  setup: BEGIN
  a_hide: UPDATE note SET who = 'other', body = 'hidden' WHERE id = 1
  a_commit: COMMIT
session b
  b_lock: SELECT id FROM mine WHERE body::int > 0 FOR UPDATE
permutation a_hide b_lock a_commit
----
a_hide: UPDATE 1
b_lock: waits
a_commit: COMMIT
b_lock: (2)
