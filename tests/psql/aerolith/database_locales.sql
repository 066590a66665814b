-- Database locales that PostgreSQL 15 lacks, or that it takes from the operating system.
CREATE DATABASE english WITH TEMPLATE = template0 ENCODING = 'UTF8' LC_COLLATE = 'en_US.UTF-8' LC_CTYPE = 'en_US.UTF-8';
CREATE DATABASE windows TEMPLATE template0 LOCALE 'Swedish_Sweden.1252' COLLATION_VERSION '2.36';
CREATE DATABASE chinese TEMPLATE template0 LOCALE_PROVIDER libc LOCALE 'zh_CN.utf8';
CREATE DATABASE tailored TEMPLATE template0 LOCALE_PROVIDER icu LOCALE 'en_US.UTF-8' ICU_LOCALE 'und' ICU_RULES '&a < g';
CREATE DATABASE fast TEMPLATE template0 LOCALE_PROVIDER builtin LOCALE 'en_US.UTF-8' BUILTIN_LOCALE 'PG_UNICODE_FAST';
CREATE DATABASE other TEMPLATE template0 LOCALE_PROVIDER builtin BUILTIN_LOCALE 'de';
CREATE DATABASE other TEMPLATE template0 LOCALE 'de_DE.ISO-8859-1';
SELECT datname, datlocprovider, datcollate, daticulocale, datcollversion = '2.36' AS has_given_version
FROM pg_database WHERE datcollate <> 'C' ORDER BY 1;
\set sorted 'SELECT string_agg(s, '' '' ORDER BY s), upper(''éß'') FROM unnest(''{B,a,ä,g,z}''::text[]) s'
\c windows
:sorted;
\c tailored
:sorted;
\c fast
:sorted;
\c english
:sorted;
SHOW lc_collate;
CREATE TABLE word (s text PRIMARY KEY, v text UNIQUE);
INSERT INTO word SELECT md5(n::text), md5(n::text) FROM generate_series(1, 1000) n;
ANALYZE word;
EXPLAIN (COSTS OFF) SELECT * FROM word WHERE s = 'a';
EXPLAIN (COSTS OFF) SELECT * FROM word WHERE v IN ('a', 'b');
EXPLAIN (COSTS OFF) SELECT * FROM word ORDER BY v LIMIT 1;
\c psql_test
DROP DATABASE english;
DROP DATABASE windows;
DROP DATABASE chinese;
DROP DATABASE tailored;
DROP DATABASE fast;
