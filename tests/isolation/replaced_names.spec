# While a statement waits for a lock, its relation is renamed, so that the name denotes a relation of another role
# further along the search path. The privileges must be checked again. Each permutation drops the role and its schema.
setup
  CREATE ROLE name_swapper
  CREATE TABLE t (a int) PARTITION BY LIST (a)
  CREATE MATERIALIZED VIEW m AS SELECT 1 AS a
  DO $$ BEGIN EXECUTE format('GRANT ALL ON SCHEMA %I TO name_swapper', current_schema); END $$
  CREATE SCHEMA name_swapper AUTHORIZATION name_swapper CREATE TABLE t (a int) PARTITION BY LIST (a) CREATE TABLE p (a int) PARTITION BY LIST (a)
  CREATE MATERIALIZED VIEW name_swapper.m AS SELECT 1 AS a
  ALTER MATERIALIZED VIEW name_swapper.m OWNER TO name_swapper
  CREATE INDEX i ON t (a)
  CREATE INDEX i ON name_swapper.t (a)
  CREATE INDEX p_index ON name_swapper.p (a)
  GRANT pg_read_server_files TO name_swapper
session a
  a_rename_index: ALTER INDEX name_swapper.i RENAME TO old_i
  a_view: CREATE MATERIALIZED VIEW name_swapper.t AS SELECT 1 AS a; ALTER TABLE name_swapper.t OWNER TO name_swapper
  a_rename: BEGIN; ALTER TABLE name_swapper.t RENAME TO old_t; ALTER TABLE name_swapper.m RENAME TO old_m
  a_replace: CREATE TABLE name_swapper.t (a int); ALTER TABLE name_swapper.t OWNER TO name_swapper
  a_commit: COMMIT
session b
  setup: SELECT set_config('search_path', 'name_swapper, ' || current_setting('search_path'), false); SET ROLE name_swapper
  b_policy: CREATE POLICY everything ON t USING (true)
  b_rule: CREATE RULE discard AS ON INSERT TO t DO INSTEAD NOTHING
  b_trigger: DO $$ BEGIN CREATE TRIGGER skip BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
    EXCEPTION WHEN insufficient_privilege THEN RAISE 'denied'; END $$
  b_attach: ALTER TABLE p ATTACH PARTITION t DEFAULT
  b_partition: CREATE TABLE part PARTITION OF t DEFAULT
  b_rename: ALTER TABLE t RENAME TO taken
  b_refresh: DO $$ BEGIN REFRESH MATERIALIZED VIEW m WITH NO DATA; EXCEPTION WHEN insufficient_privilege THEN RAISE 'denied'; END $$
  b_attach_to_index: ALTER INDEX i ATTACH PARTITION p_index
  b_copy: COPY t FROM '/dev/null'
  b_end: RESET ROLE; DROP OWNED BY name_swapper CASCADE; DROP ROLE name_swapper
permutation a_rename b_policy a_commit b_end
----
a_rename: ALTER TABLE
b_policy: waits
a_commit: COMMIT
b_policy: ERROR 42501 must be owner of table t
b_end: DROP ROLE

permutation a_rename b_rule a_commit b_end
----
a_rename: ALTER TABLE
b_rule: waits
a_commit: COMMIT
b_rule: ERROR 42501 must be owner of table t
b_end: DROP ROLE

permutation a_rename b_trigger a_commit b_end
----
a_rename: ALTER TABLE
b_trigger: waits
a_commit: COMMIT
b_trigger: ERROR P0001 denied
b_end: DROP ROLE

permutation a_rename b_attach a_commit b_end
----
a_rename: ALTER TABLE
b_attach: waits
a_commit: COMMIT
b_attach: ERROR 42501 must be owner of table t
b_end: DROP ROLE

permutation a_rename b_partition a_commit b_end
----
a_rename: ALTER TABLE
b_partition: waits
a_commit: COMMIT
b_partition: ERROR 42501 must be owner of table t
b_end: DROP ROLE

permutation a_rename b_rename a_commit b_end
----
a_rename: ALTER TABLE
b_rename: waits
a_commit: COMMIT
b_rename: ERROR 42501 must be owner of table t
b_end: DROP ROLE

permutation a_rename b_refresh a_commit b_end
----
a_rename: ALTER TABLE
b_refresh: waits
a_commit: COMMIT
b_refresh: ERROR P0001 denied
b_end: DROP ROLE

permutation a_rename b_policy a_replace a_commit b_end
----
a_rename: ALTER TABLE
b_policy: waits
a_replace: ALTER TABLE
a_commit: COMMIT
b_policy: CREATE POLICY
b_end: DROP ROLE

permutation a_rename a_rename_index b_attach_to_index a_commit b_end
----
a_rename: ALTER TABLE
a_rename_index: ALTER INDEX
b_attach_to_index: waits
a_commit: COMMIT
b_attach_to_index: ERROR 42501 must be owner of index i
b_end: DROP ROLE

permutation a_rename b_copy a_commit b_end
----
a_rename: ALTER TABLE
b_copy: waits
a_commit: COMMIT
b_copy: ERROR 42501 permission denied for table t
b_end: DROP ROLE

permutation a_rename b_copy a_view a_commit b_end
----
a_rename: ALTER TABLE
b_copy: waits
a_view: ALTER TABLE
a_commit: COMMIT
b_copy: ERROR 42809 cannot copy to materialized view "t"
b_end: DROP ROLE
