#!/bin/bash
# Uses dblink, postgres_fdw and file_fdw against the local server of libpq's environment, and restores their objects
# from a dump. Also passes on PostgreSQL.
set -euo pipefail
export PGOPTIONS=-caerolith.announced_version=15  # for pg_dump 15
sql() { psql -X -Atq -v VERBOSITY=sqlstate -c 'SET client_min_messages = error' -f - <<<"$1" 2>&1; }
passed=0 failed=0
check() {  # check <SQL> <expected rows and SQLSTATEs, separated by spaces>
    local got
    got=$(sql "$1" | sed 's/^psql.*ERROR:  //' | paste -sd ' ') || true
    if [[ $got == "$2" ]]; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        printf '%s\n  expected: %s\n  got: %s\n' "$1" "$2" "$got"
    fi
}
file=$(mktemp -p /tmp)
trap 'rm -f "$file"' EXIT
chmod a+r "$file"
printf 'id,name\n1,"a,b"\n-2,\n' >"$file"
far="host=$PGHOST port=$PGPORT user=$PGUSER dbname=far"

check "CREATE DATABASE far; CREATE DATABASE near; CREATE DATABASE copied; CREATE ROLE clerk;
    ALTER DATABASE far SET DateStyle = 'SQL, DMY'" ""
PGDATABASE=far check "CREATE TABLE items AS SELECT i AS id, 'n' || i AS \"Name\" FROM generate_series(1, 5000) i" ""
export PGDATABASE=near
check "CREATE EXTENSION dblink; CREATE EXTENSION postgres_fdw; CREATE EXTENSION file_fdw;
    CREATE EXTENSION pg_stat_statements; REVOKE SELECT ON pg_stat_statements FROM PUBLIC;
    CREATE DOMAIN positive AS int CHECK (VALUE > 0); GRANT CREATE ON SCHEMA public TO clerk;
    CREATE SERVER far FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '$PGHOST', port '$PGPORT', dbname 'far');
    CREATE USER MAPPING FOR CURRENT_USER SERVER far OPTIONS (user '$PGUSER');
    CREATE FOREIGN TABLE items (id int, name text OPTIONS (column_name 'Name')) SERVER far;
    CREATE FOREIGN TABLE absent (id int) SERVER far;
    CREATE VIEW few AS SELECT * FROM items WHERE id < 3;
    CREATE MATERIALIZED VIEW total AS SELECT sum(id) FROM items;
    CREATE VIEW linked AS SELECT * FROM dblink('far', 'SELECT 7') AS t(n int);
    CREATE SERVER files FOREIGN DATA WRAPPER file_fdw;
    CREATE FOREIGN TABLE lines (id int, name text) SERVER files OPTIONS (filename '$file', format 'csv', header 'true')" ""

# dblink
check "SELECT * FROM dblink('$far', 'SELECT make_date(2020, 2, 1), NULL') AS t(d date, n int)" "2020-02-01|"
check "SELECT count(*) FROM dblink('far', 'TABLE items') AS t(a int, b text)" 5000
check "SELECT * FROM dblink('far', 'SELECT 1, 2') AS t(a int); SELECT * FROM dblink('far', 'SELECT 0') AS t(a positive);
    SELECT dblink_exec('far', 'SELECT 1'); SELECT dblink_exec('SELECT 1'); SELECT dblink_connect('nonsense');
    SELECT dblink_connect('host=/nonexistent'); SELECT dblink('far', 'SELECT 1')" "42804 23514 2F003 08003 08001 08001 0A000"
check "SELECT dblink_connect('c', 'far'); SELECT dblink_connect('c', 'far'); SELECT dblink_get_connections();
    BEGIN; SELECT dblink_exec('c', 'CREATE TABLE log (n int); INSERT INTO log VALUES (1), (2)'); ROLLBACK;
    SELECT dblink_exec('c', 'DROP TABLE absent'); SELECT dblink_exec('c', 'DROP TABLE absent', false);
    SELECT dblink_open('c', 'k', 'TABLE log ORDER BY 1'); SELECT * FROM dblink_fetch('c', 'k', 1) AS t(n int);
    SELECT dblink_close('c', 'k'); SELECT dblink_error_message('c'); SELECT dblink_disconnect('c')" \
    "OK 42710 {c} INSERT 0 2 42P01 ERROR OK 1 OK OK OK"
check "SELECT dblink_connect('c', 'far'); SELECT dblink_send_query('c', 'SELECT 5; SELECT 6');
    SELECT * FROM dblink_get_result('c') AS t(n int); SELECT * FROM dblink_get_result('c') AS t(n int);
    SELECT * FROM dblink_get_result('c') AS t(n int); SELECT dblink_is_busy('c'); SELECT dblink_cancel_query('c')" "OK 1 5 6 0 OK"
check "SET ROLE clerk; SELECT dblink_connect('$far'); SELECT dblink_connect('$far password=unused');
    SELECT dblink_connect_u('$far')" "2F003 2F003 42501"
# An automatic retry would repeat the remote statement.
check "CREATE FUNCTION conflict(text) RETURNS int LANGUAGE plpgsql AS 'BEGIN RAISE serialization_failure; END';
    SELECT conflict(dblink_exec('far', 'INSERT INTO log VALUES (3)'));
    SELECT * FROM dblink('far', 'SELECT count(*) FROM log') AS t(n int)" "40001 3"
check "DO \$\$ BEGIN PERFORM FROM dblink('far', 'INSERT INTO log VALUES (4)') AS t(tag text); PERFORM conflict('');
    EXCEPTION WHEN OTHERS THEN NULL; END \$\$; SELECT * FROM dblink('far', 'SELECT count(*) FROM log') AS t(n int)" 4
check "SELECT dblink_connect('far'); SELECT dblink_exec('SET DateStyle = SQL, DMY');
    SELECT * FROM dblink('SELECT make_date(2020, 2, 1)') AS t(d date)" "OK SET 2020-02-01"
# Rules that PostgreSQL does not have.
if [[ $(sql "SELECT to_regnamespace('aerolith')") ]]; then
    for option in passfile service sslcert sslkey sslrootcert; do
        check "SET ROLE clerk; SELECT dblink_connect('$far password=unused $option=/dev/null'); RESET ROLE;
            BEGIN; GRANT USAGE ON FOREIGN DATA WRAPPER dblink_fdw TO clerk; SET ROLE clerk;
            CREATE SERVER mine FOREIGN DATA WRAPPER dblink_fdw OPTIONS ($option '/dev/null')" "42501 42501"
    done
    check "SELECT * FROM dblink('far', 'SET DateStyle = SQL; SELECT current_date') AS t(d date)" 0A000
fi

# postgres_fdw
check "BEGIN; CREATE FOREIGN TABLE cursors (name text) SERVER far OPTIONS (schema_name 'pg_catalog', table_name 'pg_cursors');
    DO 'BEGIN FOR i IN 1..9 LOOP PERFORM FROM items LIMIT 1; END LOOP; END'; SELECT count(*) < 3 FROM cursors" t
check "SELECT count(*) FROM items a JOIN items b USING (id); SELECT i FROM items i WHERE id = 9" "5000 (9,n9)"
check "BEGIN; SELECT count(*) FROM items; SELECT dblink_exec('far', 'DELETE FROM items WHERE id = 5000');
    SAVEPOINT s; TABLE absent; ROLLBACK TO s; SELECT count(*) FROM items; COMMIT; SELECT count(*) FROM items" \
    "5000 DELETE 1 42P01 5000 4999"
check "DECLARE c CURSOR WITH HOLD FOR TABLE items; MOVE 4998 c; FETCH c" "4999|n4999"
check "SELECT dblink_connect('far'); SELECT dblink_exec('BEGIN; LOCK items');
    SET statement_timeout = 200; TABLE items" "OK LOCK TABLE 57014"
check "GRANT SELECT (id) ON items TO clerk; GRANT SELECT ON few TO clerk; GRANT USAGE ON FOREIGN SERVER far, files TO clerk;
    PREPARE p AS SELECT min(id) FROM items; EXECUTE p; SET ROLE clerk; EXECUTE p; TABLE few ORDER BY 1;
    CREATE USER MAPPING FOR clerk SERVER far OPTIONS (user '$PGUSER', password 'unused');
    EXECUTE p; SELECT name FROM items; SELECT i FROM items i;
    ALTER USER MAPPING FOR clerk SERVER far OPTIONS (password_required 'false');
    RESET ROLE; ALTER USER MAPPING FOR clerk SERVER far OPTIONS (password_required 'false'); SET ROLE clerk; EXECUTE p" \
    "1 42704 1|n1 2|n2 2F003 42501 42501 42501 1"
check "ALTER SERVER far OPTIONS (password 'x'); ALTER SERVER far OPTIONS (fetch_size '0');
    SET restrict_nonsystem_relation_kind = 'foreign-table'; TABLE items" "HV00D 22023 55000"

# file_fdw
check "SELECT id, name IS NULL FROM lines; BEGIN; ALTER TABLE lines ALTER name OPTIONS (force_not_null 'on');
    SELECT count(name) FROM lines; ALTER TABLE lines ALTER id TYPE positive; TABLE lines" "1|f -2|t 2 23514"
check "SET ROLE clerk; SELECT count(*) FROM lines; CREATE FOREIGN TABLE mine (a text) SERVER files OPTIONS (filename '$file');
    CREATE FOREIGN TABLE mine (a text) SERVER files; RESET ROLE; ALTER TABLE lines OWNER TO clerk; SET ROLE clerk;
    ALTER FOREIGN TABLE lines OPTIONS (SET filename '/other'); ALTER TABLE lines SET (filename = '/other');
    SELECT count(*) FROM lines" "42501 42501 HV002 42501 42809 2"

# A user-defined wrapper over the functions of file_fdw
check "CREATE FOREIGN DATA WRAPPER own VALIDATOR file_fdw_validator; CREATE SERVER own FOREIGN DATA WRAPPER own;
    CREATE FOREIGN TABLE own (a text, b text) SERVER own OPTIONS (filename '$file', format 'csv'); TABLE own;
    CREATE STATISTICS pairs ON a, b FROM own; ALTER FOREIGN DATA WRAPPER own HANDLER now;
    ALTER FOREIGN DATA WRAPPER own HANDLER file_fdw_handler; SELECT count(*) FROM own;
    BEGIN; DROP FOREIGN TABLE own; SELECT count(*) FROM pg_statistic_ext; ROLLBACK; SET ROLE clerk;
    CREATE STATISTICS mine ON a, b FROM own; CREATE FOREIGN TABLE mine () SERVER files OPTIONS (program 'date')" \
    "55000 42809 3 0 42501 42501"

pg_dump near | psql -Xq -v ON_ERROR_STOP=1 -d copied >/dev/null
PGDATABASE=copied check "TABLE total; TABLE linked; SELECT max(name) FROM lines;
    SELECT has_table_privilege('clerk', 'pg_stat_statements', 'SELECT')" "12497500 7 a,b f"
PGDATABASE=copied check "SELECT count(*) FROM own; SELECT stxname FROM pg_statistic_ext" "3 pairs"
echo "$passed passed, $failed failed"
((failed == 0))
