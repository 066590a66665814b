-- The locale of a database is the default collation of everything in it.
CREATE DATABASE swedish TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'sv-SE' LOCALE 'C';
CREATE DATABASE ascii LC_CTYPE 'C';
CREATE DATABASE other LOCALE_PROVIDER icu ICU_LOCALE 'de';
CREATE DATABASE other TEMPLATE swedish ICU_LOCALE 'de';
CREATE DATABASE other TEMPLATE template0 LOCALE 'xx_XX.UTF-8';
CREATE DATABASE other TEMPLATE template0 LOCALE_PROVIDER icu;
CREATE DATABASE other TEMPLATE template0 ICU_LOCALE 'de';
CREATE DATABASE other TEMPLATE template0 LOCALE_PROVIDER none;
\c ascii
SELECT upper('aé'), 'É' ILIKE 'é', upper('é' COLLATE "C.utf8"), current_setting('lc_ctype');
SELECT 'é' ~ '\w', 'é' ~ '^\W$', 'É' ~* 'é', regexp_replace('aéb', '[[:alpha:]]', '-', 'g'), 'é' ~ '\w' COLLATE "C.utf8";
\c swedish
CREATE TABLE word (s text PRIMARY KEY CHECK (s COLLATE "C" <> 'x' AND s COLLATE "C" >= 'A'), v varchar(5) UNIQUE,
    is_early bool GENERATED ALWAYS AS (s < 'C') STORED);
CREATE INDEX early_words ON word (upper(s)) WHERE s < 'C';
INSERT INTO word SELECT s, s FROM unnest('{a,B,z,Å,ä,aß,c}'::text[]) s;
CREATE INDEX CONCURRENTLY late_words ON word (upper(v)) WHERE v > 'Z';
SELECT s, is_early, upper(s), s < ANY ('{b}') FROM word ORDER BY s;
SELECT min(s), max(v), array_agg(DISTINCT s), min(s COLLATE "C"), min(s::name) FROM word;
SELECT w FROM word w ORDER BY w DESC LIMIT 2;
CREATE TABLE "Z" (); CREATE TABLE a ();
SELECT relname FROM pg_class WHERE relname IN ('a', 'Z') ORDER BY relname::text;
CREATE FUNCTION is_less(text, text) RETURNS bool LANGUAGE sql AS 'SELECT $1 < $2';
SELECT is_less('a', 'B'), is_less('a' COLLATE "C", 'B');
DO $$ BEGIN RAISE NOTICE '%', 'a' < 'B'; END $$;
CREATE EXTENSION citext;
SELECT string_agg(s, ' ' ORDER BY s::citext DESC), max(s::citext) FROM word;
CREATE TABLE ranged (s text) PARTITION BY RANGE (s);
CREATE TABLE r1 PARTITION OF ranged FOR VALUES FROM ('a') TO ('M');
CREATE TABLE r2 PARTITION OF ranged FOR VALUES FROM ('M') TO (MAXVALUE);
INSERT INTO ranged SELECT s FROM word;
SELECT tableoid::regclass, s FROM ranged WHERE s IN ('c', 'Å') OR s < 'b' ORDER BY s;
\c psql_test
CREATE DATABASE other TEMPLATE swedish;
ALTER DATABASE other REFRESH COLLATION VERSION;
SELECT datname, datlocprovider, datcollate, datctype, daticulocale, datcollversion IS NULL AS unversioned
FROM pg_database WHERE datname IN ('swedish', 'ascii', 'other') ORDER BY 1;
\c other
SET enable_seqscan = off;
INSERT INTO word VALUES ('b', 'ö');
SELECT v FROM word WHERE v > 'C' ORDER BY v DESC;
SELECT s FROM word WHERE s < 'C' AND upper(s) IN ('ASS', 'B') ORDER BY s;
SELECT v FROM word WHERE v > 'Z' AND upper(v) >= 'Å' ORDER BY upper(v);
\c psql_test
DROP DATABASE swedish;
DROP DATABASE ascii;
DROP DATABASE other;
