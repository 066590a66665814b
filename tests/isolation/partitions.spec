# Rows that leave their partition, and partitions that come, while others wait; and bookings that overlap.
setup
  CREATE TABLE job (state text, id int) PARTITION BY LIST (state)
  CREATE TABLE waiting PARTITION OF job FOR VALUES IN ('waiting')
  CREATE TABLE other PARTITION OF job DEFAULT
  CREATE TABLE done (state text, id int)
  INSERT INTO job VALUES ('waiting', 1)
  CREATE TABLE booking (during int4range, EXCLUDE USING gist (during WITH &&))
  CREATE TABLE room (id int PRIMARY KEY)
  CREATE TABLE seat (room int REFERENCES room) PARTITION BY LIST (room)
  CREATE TABLE seat_1 (room int)
  INSERT INTO room VALUES (1)
  INSERT INTO seat_1 VALUES (1)
session a
  setup: BEGIN
  a_move: UPDATE job SET state = 'done'
  a_attach: ALTER TABLE job ATTACH PARTITION done FOR VALUES IN ('done')
  a_book: INSERT INTO booking VALUES ('[1,5)')
  a_close: DELETE FROM room
  a_commit: COMMIT
  a_rollback: ROLLBACK
session b
  b_begin: BEGIN
  b_rollback: ROLLBACK
  b_update: UPDATE job SET id = id + 1
  b_lock: SELECT id FROM job FOR UPDATE
  b_attach: ALTER TABLE job ATTACH PARTITION done FOR VALUES IN ('done')
  b_book: INSERT INTO booking VALUES ('[4,8)')
  b_seat: ALTER TABLE seat ATTACH PARTITION seat_1 FOR VALUES IN (1)
  see: SELECT tableoid::regclass, id FROM job

permutation a_move b_begin b_update a_commit b_rollback see
----
a_move: UPDATE 1
b_begin: BEGIN
b_update: waits
a_commit: COMMIT
b_update: ERROR 40001 tuple to be locked was already moved to another partition due to concurrent update
b_rollback: ROLLBACK
see: (other, 1)

permutation a_move b_update a_rollback see
----
a_move: UPDATE 1
b_update: waits
a_rollback: ROLLBACK
b_update: UPDATE 1
see: (waiting, 2)

permutation a_move b_begin b_lock a_commit
----
a_move: UPDATE 1
b_begin: BEGIN
b_lock: waits
a_commit: COMMIT
b_lock: ERROR 40001 tuple to be locked was already moved to another partition due to concurrent update

permutation a_move b_attach a_commit see
----
a_move: UPDATE 1
b_attach: waits
a_commit: COMMIT
b_attach: ERROR 23514 updated partition constraint for default partition "other" would be violated by some row
see: (other, 1)

permutation a_attach a_move a_commit see
----
a_attach: ALTER TABLE
a_move: UPDATE 1
a_commit: COMMIT
see: (done, 1)

permutation a_book b_book a_commit
----
a_book: INSERT 0 1
b_book: waits
a_commit: COMMIT
b_book: ERROR 23P01 conflicting key value violates exclusion constraint "booking_during_excl"

permutation a_book b_book a_rollback
----
a_book: INSERT 0 1
b_book: waits
a_rollback: ROLLBACK
b_book: INSERT 0 1

permutation a_close b_seat a_commit
----
a_close: DELETE 1
b_seat: waits
a_commit: COMMIT
b_seat: ERROR 23503 insert or update on table "seat_1" violates foreign key constraint "seat_room_fkey"
