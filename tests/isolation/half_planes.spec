# A search for the points on one side of a line conflicts only with inserts on or near that side.
setup
  CREATE TABLE spots (p point)
  CREATE INDEX ON spots USING gist (p)
  INSERT INTO spots SELECT point(i, i) FROM generate_series(-200, 1000) i
session a
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE; SET enable_seqscan = off
  a_right: SELECT count(*) FROM spots WHERE p >> '(900,0)'
  a_add_right: INSERT INTO spots VALUES ('(950,950)')
  a_add_left: INSERT INTO spots VALUES ('(-5000,7)')
  a_commit: COMMIT
session b
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE; SET enable_seqscan = off
  b_left: SELECT count(*) FROM spots WHERE p << '(100,0)'
  b_add_left: INSERT INTO spots VALUES ('(50,50)')
  b_add_right: INSERT INTO spots VALUES ('(1e6,3)')
  b_commit: COMMIT
permutation a_right b_left a_add_right b_add_left a_commit b_commit
----
a_right: (100)
b_left: (300)
a_add_right: INSERT 0 1
b_add_left: INSERT 0 1
a_commit: COMMIT
b_commit: COMMIT

# These points are outside the area that the index covered during the searches.
permutation a_right b_left a_add_left b_add_right a_commit b_commit
----
a_right: (100)
b_left: (300)
a_add_left: INSERT 0 1
b_add_right: INSERT 0 1
a_commit: COMMIT
b_commit: ERROR 40001 could not serialize access due to read/write dependencies among transactions
