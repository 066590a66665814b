#!/bin/bash
# Installs, updates, dumps and restores extensions that consist of control and script files, on the local server of
# libpq's environment.
set -euo pipefail
export PGOPTIONS=-caerolith.announced_version=15  # for pg_dump 15
sql() { psql -X -Atq -v ON_ERROR_STOP=1 -v VERBOSITY=sqlstate -c 'SET client_min_messages = error' -c "$1" 2>&1; }
passed=0 failed=0
check() {  # check <SQL> <expected output or SQLSTATE>
    local got
    got=$(sql "$1") || true
    if [[ ${got#ERROR:  } == "$2" ]]; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
        printf '%s\n  expected: %s\n  got: %s\n' "$1" "$2" "$got"
    fi
}

directory=$(sql 'SHOW data_directory')/extension
mkdir "$directory"
cd "$directory"
cat > shop.control <<'END'
# A comment.
default_version = '2'  # Another one.
comment = 'the shop''s rates'
requires = 'citext, plpgsql'
trusted = true
END
cat > shop--1.sql <<'END'
\echo Use CREATE EXTENSION. \quit
CREATE TABLE IF NOT EXISTS rates (id serial PRIMARY KEY, name citext, is_standard boolean);
INSERT INTO rates VALUES (0, 'standard', true);
SELECT pg_extension_config_dump('rates', 'WHERE NOT is_standard'), pg_extension_config_dump('rates_id_seq', '');
CREATE OR REPLACE FUNCTION origin() RETURNS text LANGUAGE sql AS $$ SELECT '@extschema@ @extowner@' $$;
CREATE VIEW obsolete AS SELECT 1;
DO $$ BEGIN CREATE SCHEMA shop_private; CREATE TYPE shop_private.state AS ENUM ('open'); END $$;
END
cat > shop--1--2.sql <<'END'
DROP VIEW obsolete;
CREATE OR REPLACE FUNCTION origin() RETURNS text LANGUAGE sql AS $$ SELECT 'updated' $$;
END
echo 'DROP TABLE rates; SELECT 1 / 0;' > shop--2--3.sql
package() {  # package <name> <line of the control file> <script>
    printf 'default_version = 1\n%s\n' "$2" > "$1.control"
    echo "$3" > "$1--1.sql"
}
package plain 'superuser = false' 'CREATE TABLE installer AS SELECT current_user::text;'
package fixed 'schema = own' 'CREATE TABLE t (); CREATE TABLE kept (); ALTER EXTENSION fixed DROP TABLE kept;'
package commits '' 'COMMIT;'
package commits_inside '' "DO 'BEGIN COMMIT; END';"
package nested '' 'CREATE EXTENSION ltree;'
mkdir -p other/extension
package other/extension/elsewhere "trusted = true" "SELECT 1;"
check "CREATE EXTENSION elsewhere" 0A000
check "SET extension_control_path = '$directory/other'; CREATE EXTENSION elsewhere; DROP EXTENSION elsewhere;
    SELECT name FROM pg_available_extensions WHERE name IN ('elsewhere', 'shop')" elsewhere
package drops_itself '' 'DROP EXTENSION drops_itself;'
package circular 'requires = circular' ''
package misspelled 'trustet = true' ''
package library "module_pathname = 'library'" "CREATE FUNCTION f() RETURNS int LANGUAGE c AS 'MODULE_PATHNAME';"
package spatial '' "\\echo Use CREATE EXTENSION. \\quit
CREATE FUNCTION f(cstring) RETURNS shape AS '\$libdir/spatial-3', 'shape_in' LANGUAGE 'c';"
package on_spatial 'requires = spatial' ''
package on_on_spatial 'requires = on_spatial' ''
package pivot "module_pathname = 'unused'" "-- LANGUAGE c AS 'MODULE_PATHNAME'
    CREATE FUNCTION pivot(text) RETURNS SETOF record AS '\$libdir/tablefunc', 'crosstab' LANGUAGE C STRICT;"
mkdir ../tsearch_data
printf 'ä ae\nää A\nx\n' > ../tsearch_data/german.rules

sql 'CREATE ROLE keeper'
sql 'CREATE DATABASE first OWNER keeper'
sql 'CREATE DATABASE second'
export PGDATABASE=first
for case in commits:0A000 commits_inside:2D000 nested:0A000 drops_itself:55000 circular:42P19 misspelled:42601 \
    library:0A000 spatial:0A000; do
    check "CREATE EXTENSION ${case%:*} CASCADE" "${case#*:}"
done
check "SELECT name FROM pg_available_extensions WHERE name ~ 'library|spatial|pivot'" pivot
check 'SET ROLE keeper; CREATE EXTENSION fixed' 42501
check 'CREATE EXTENSION fixed SCHEMA public' 0A000
check "CREATE EXTENSION fixed; DROP EXTENSION fixed; SELECT to_regclass('own.t'), to_regclass('own.kept')" '|own.kept'
check 'SET ROLE keeper; CREATE EXTENSION plain; TABLE installer' keeper
check "CREATE EXTENSION unaccent; ALTER TEXT SEARCH DICTIONARY unaccent (RULES = german); SELECT unaccent('äääxé')" Aaeé

# A role cannot plant objects for the script to adopt, or inject SQL through a schema name.
check 'SET ROLE keeper; CREATE TABLE rates (); CREATE EXTENSION shop CASCADE' 55000
check "SET ROLE keeper; CREATE FUNCTION origin() RETURNS text RETURN ''; CREATE EXTENSION shop CASCADE" 55000
check "SET ROLE keeper; CREATE SCHEMA \"a'b\"; CREATE EXTENSION shop SCHEMA \"a'b\" CASCADE" 22P02

check "SET ROLE keeper; CREATE EXTENSION shop VERSION '1' CASCADE; SELECT origin()" 'public keeper'
check 'DROP SCHEMA shop_private CASCADE' 2BP01
check 'DROP EXTENSION citext' 2BP01
check 'ALTER EXTENSION shop SET SCHEMA own' 0A000
check "SET ROLE keeper; ALTER EXTENSION shop UPDATE; SELECT origin(), to_regclass('obsolete')" 'updated|'
check "ALTER EXTENSION shop UPDATE TO '3'" 22012
check "SELECT installed_version, comment FROM pg_available_extensions WHERE name = 'shop'" "2|the shop's rates"

sql "INSERT INTO rates (name, is_standard) VALUES ('custom', false);
     CREATE EXTENSION hstore; CREATE EXTENSION intarray; CREATE EXTENSION btree_gin; CREATE EXTENSION ltree;
     CREATE TABLE items AS SELECT 1 AS n, 'a=>b'::hstore AS h, ARRAY[1] AS tags, 'x.y'::ltree AS path;
     CREATE INDEX ON items USING gin (n, h, tags gin__int_ops); CREATE INDEX ON items USING gist (path);
     CREATE VIEW found AS SELECT h['a'] FROM items WHERE path ~ 'x.*' AND tags @@ '1|2'"
/usr/lib/postgresql/15/bin/pg_dump first | psql -X -q -v ON_ERROR_STOP=1 second > /dev/null
PGDATABASE=second sql 'CREATE DATABASE third TEMPLATE first'
for PGDATABASE in second third; do
    check "SELECT array_agg(name ORDER BY id), nextval('rates_id_seq') > 1, origin(), (TABLE found) FROM rates" \
        '{standard,custom}|t|updated|b'
    check "SELECT extconfig[1]::regclass FROM pg_extension WHERE extname = 'shop'" rates
    check "DROP EXTENSION citext CASCADE; SELECT to_regclass('rates'), to_regnamespace('shop_private')" '|'
done
echo "$passed passed, $failed failed"
[[ $failed -eq 0 ]]
