-- A database in MULE_INTERNAL, which has no conversion to UTF8.
CREATE DATABASE mule TEMPLATE template0 ENCODING 'MULE_INTERNAL' LOCALE 'C';
\set home :DBNAME
\setenv PGCLIENTENCODING
\c mule
CREATE TABLE t (s text PRIMARY KEY);
INSERT INTO t VALUES ('a'), (E'\x81\xe9'), (E'\x82\xe9'), (E'\x92\xc6\xfc'), (E'\x9d\xf6\xa1\xa2'), (E'\x8e\xff');
SET client_encoding = UTF8;
\! printf "INSERT INTO t VALUES ('b\344') RETURNING s" | PGCLIENTENCODING=LATIN1 psql -XqAt -d mule | od -An -tx1
\! dump=$(PGOPTIONS=-caerolith.announced_version=15 pg_dump --clean -t t mule) && printf '%s\n' "$dump" | psql -Xq -o /dev/null -d mule
SELECT convert_to(s, 'MULE_INTERNAL'), length(s), octet_length(upper(s)) FROM t ORDER BY s;
SET client_encoding = LATIN1;
SELECT E'\x82\xe9';
\c :home
DROP DATABASE mule;
