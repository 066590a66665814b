# A transaction that is READ ONLY DEFERRABLE waits for a snapshot that nobody has to be refused for (Fekete, O'Neil and O'Neil 2004).
setup
  CREATE TABLE account (id text PRIMARY KEY, balance int)
  INSERT INTO account VALUES ('x', 0), ('y', 0)
session a
  a_deposit: BEGIN ISOLATION LEVEL SERIALIZABLE; UPDATE account SET balance = 20 WHERE id = 'y'; COMMIT
session b
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE
  b_read: SELECT sum(balance) FROM account
  b_withdraw: UPDATE account SET balance = -11 WHERE id = 'x'
  b_lock: LOCK account
  b_commit: COMMIT
session c
  setup: BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY DEFERRABLE
  c_report: SELECT balance FROM account ORDER BY id
  c_commit: COMMIT

permutation b_read a_deposit c_report b_withdraw b_commit c_commit
----
b_read: (0)
a_deposit: COMMIT
c_report: waits
b_withdraw: UPDATE 1
b_commit: COMMIT
c_report: (-11) (20)
c_commit: COMMIT

permutation b_read c_report b_lock b_withdraw b_commit c_commit
----
b_read: (0)
c_report: waits
b_lock: LOCK TABLE
b_withdraw: UPDATE 1
b_commit: COMMIT
c_report: (0) (0)
c_commit: COMMIT
