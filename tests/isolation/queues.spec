# Table locks that wait for each other only by their order in the queue: somebody is let pass.
setup
  CREATE TABLE t (id int)
  CREATE TABLE u (id int)
session a
  setup: BEGIN
  a_reads_t: LOCK TABLE t IN ACCESS SHARE MODE
  a_reads_u: LOCK TABLE u IN ACCESS SHARE MODE
  a_owns_t: LOCK TABLE t IN ACCESS EXCLUSIVE MODE
  a_commit: COMMIT
session b
  setup: BEGIN; SET LOCAL deadlock_timeout = '10ms'
  b_reads_u: LOCK TABLE u IN ACCESS SHARE MODE
  b_reads_t: LOCK TABLE t IN ACCESS SHARE MODE
  b_owns_t: LOCK TABLE t IN ACCESS EXCLUSIVE MODE
  b_commit: COMMIT
session c
  setup: BEGIN
  c_owns_t: LOCK TABLE t IN ACCESS EXCLUSIVE MODE
  c_commit: COMMIT
session d
  setup: BEGIN
  d_owns_u: LOCK TABLE u IN ACCESS EXCLUSIVE MODE
  d_commit: COMMIT

permutation a_reads_t b_reads_u c_owns_t d_owns_u a_reads_u b_reads_t a_commit c_commit b_commit d_commit
----
a_reads_t: LOCK TABLE
b_reads_u: LOCK TABLE
c_owns_t: waits
d_owns_u: waits
a_reads_u: waits
b_reads_t: waits
a_reads_u: LOCK TABLE
a_commit: COMMIT
c_owns_t: LOCK TABLE
c_commit: COMMIT
b_reads_t: LOCK TABLE
b_commit: COMMIT
d_owns_u: LOCK TABLE
d_commit: COMMIT

# Two who hold the same and want it alone: the second is told at once.
permutation a_reads_t b_reads_t a_owns_t b_owns_t a_commit b_commit c_commit d_commit
----
a_reads_t: LOCK TABLE
b_reads_t: LOCK TABLE
a_owns_t: waits
b_owns_t: ERROR 40P01 deadlock detected
a_owns_t: LOCK TABLE
a_commit: COMMIT
b_commit: ROLLBACK
c_commit: COMMIT
d_commit: COMMIT
