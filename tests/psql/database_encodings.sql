-- Databases in encodings other than UTF8.
CREATE DATABASE latin TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C';
CREATE DATABASE western TEMPLATE template0 ENCODING 'win1252' LOCALE 'C';
CREATE DATABASE bytes TEMPLATE template0 ENCODING 0 LOCALE 'C';
CREATE DATABASE japanese TEMPLATE template0 ENCODING 'EUC_JP' LOCALE 'C';
CREATE DATABASE other ENCODING 'LATIN1' LOCALE 'C';
CREATE DATABASE other TEMPLATE latin ENCODING 'UTF8';
CREATE DATABASE other TEMPLATE template0 ENCODING 'SJIS';
CREATE DATABASE other TEMPLATE template0 ENCODING 'LATIN1' LOCALE 'C.UTF-8';
CREATE DATABASE other TEMPLATE template0 ENCODING 'SQL_ASCII' LOCALE 'C' LOCALE_PROVIDER icu ICU_LOCALE 'de';
CREATE ROLE boss CREATEDB;
SET ROLE boss;
CREATE DATABASE other TEMPLATE template0 ENCODING 'SQL_ASCII' LOCALE 'C.UTF-8';
RESET ROLE;
DROP ROLE boss;
SELECT datname, pg_encoding_to_char(encoding) FROM pg_database WHERE encoding <> 6 ORDER BY 1;
\setenv PGCLIENTENCODING
\! psql -XAt -d latin -c 'SHOW client_encoding' -c 'SELECT chr(233)' | od -An -c
\set VERBOSITY sqlstate
\c latin
SET client_encoding = 'LATIN2';
SET client_encoding = 'UTF8';
SELECT current_setting('server_encoding'), getdatabaseencoding();
SELECT '€';
SELECT E'\u20ac';
SELECT unistr('\20ac');
SELECT '"\u20ac"'::jsonb;
SELECT convert_from('\xe282ac', 'UTF8');
SELECT chr(256);
SELECT normalize('a');
SELECT E'\xe9\351\té\u00e9\é', U&'\00e9', chr(233), ascii('é'), '"\u00e9"'::jsonb AS j, to_ascii('Ärgér');
SELECT octet_length('é'), bit_length('é'), octet_length('é'::char(3)), md5('é'), hashtext('é'), hashbpchar('é');
SELECT 'é'::bytea, decode('é', 'escape'), convert_to('é', 'UTF8'), convert_to('é', 'SQL_ASCII'), convert_from('\xe9', 'LATIN1');
SELECT length(repeat('é', 70)::name), 1 AS éééééééééééééééééééééééééééééééééééééééé;
DO $$ BEGIN RAISE NOTICE USING ERRCODE = '0100' || octet_length(E'\xe9é'); END $$;
CREATE EXTENSION pgcrypto;
SELECT digest('é', 'md5'), hmac('é', 'ü', 'md5'), crypt('é', '$1$salt'), pgp_sym_decrypt(pgp_sym_encrypt('é', 'ü'), 'ü'),
    pgp_sym_decrypt_bytea(pgp_sym_encrypt('é', 'ü'), 'ü');
CREATE TABLE word (s text, n int GENERATED ALWAYS AS (octet_length(s)) STORED);
COPY word FROM STDIN;
é\351\tü
\N
\.
COPY word FROM STDIN;
€
\.
CREATE INDEX CONCURRENTLY ON word (md5(s));
SET enable_seqscan = off;
SELECT * FROM word WHERE md5(s) = md5('\xe9e909fc'::bytea);
CREATE TABLE hashed (s text) PARTITION BY HASH (s);
CREATE TABLE h0 PARTITION OF hashed FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE h1 PARTITION OF hashed FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO hashed SELECT chr(i) FROM generate_series(224, 246) i;
SELECT string_agg(s, '' ORDER BY s) FROM h0;
RESET client_encoding;
SELECT textsend(chr(233)), array_send(ARRAY[chr(233)]);
\c western
SET client_encoding = 'UTF8';
CREATE TABLE word (s text PRIMARY KEY);
INSERT INTO word VALUES ('é'), ('€'), ('z'), ('Š'), (chr(129));
SELECT array_agg(ascii(s) ORDER BY s), max(s), '€' < 'é' FROM word;
SET enable_seqscan = off;
SELECT s FROM word WHERE s >= 'Š' ORDER BY s;
SELECT s FROM word WHERE s LIKE '€%';
SELECT chr(129);
SELECT '€' ~ '[\x80-\xff]', '€' ~ '\200', 'Š' ~ '[€-é]', 'ü' ~ '[€-é]', '€' ~ '[^\x00-\uffff]', '€' ~* '[\x80-\xff]';
SELECT '"\u20ac"'::jsonpath;
SELECT '"\u0416"'::jsonpath;
\c japanese
SET client_encoding = 'UTF8';
CREATE TABLE word AS SELECT unnest(ARRAY['亜', '一', 'ｱ', 'é', E'\xa9\xa1', E'\x8f\xa1\xa1']) s;
SELECT convert_to(s, 'EUC_JP'), length(s), octet_length(s) FROM word ORDER BY s;
SELECT E'\xa4';
SELECT ascii('亜');
SELECT chr(200);
\c bytes
SET client_encoding = 'UTF8';
SELECT 'é€' AS é, length('é€'), upper('aé'), ascii('é'), 'é' LIKE '__', 'é' = E'\xc3\xa9', '{"é": "€"}'::jsonb ->> 'é';
SELECT left('é', 1);
SELECT 'é' ~ '[\x80-\xff]', 'e' ~ '[\x80-\xff]', 'é' ~ '^\xc3\xa9$';
SELECT '<é/>'::xml, xmlelement(name a, xmlattributes('é' AS b)), (xpath('//é/text()', '<é>&#8364;ü</é>'))[1]::text = '€ü';
SELECT E'<a>\xff</a>'::xml;
SELECT E'\u00e9';
SELECT 'é'::varchar(1)::bytea;
CREATE TABLE word (s text PRIMARY KEY DEFAULT E'\xff');
INSERT INTO word SELECT chr(i) || 'é' || chr(i) FROM generate_series(1, 255) i;
\c psql_test
SELECT 'é' ~ '\xe9', 'ж' ~ '[a-я]', 'é' ~ '[\x80-\xff]', '€' ~ '[\x80-\xff]';
-- Dumps keep every byte, including those that have no Unicode equivalent.
\! for d in western japanese bytes; do dump=$(PGOPTIONS=-caerolith.announced_version=15 /usr/lib/postgresql/15/bin/pg_dump -C -c $d) && printf '%s\n' "$dump" | psql -Xq -d postgres -o /dev/null; psql -XAt -d $d -c 'SHOW server_encoding' -c 'COPY (TABLE word ORDER BY 1) TO STDOUT' -c 'COPY (TABLE word ORDER BY 1) TO STDOUT (FORMAT binary)' | cksum; done
CREATE DATABASE other TEMPLATE bytes;
\c other
SELECT getdatabaseencoding(), md5(string_agg(s, '' ORDER BY s)) FROM word;
\c psql_test
DROP DATABASE other;
DROP DATABASE latin;
DROP DATABASE western;
DROP DATABASE bytes;
DROP DATABASE japanese;
