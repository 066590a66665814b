-- Range types, typed tables, publications, operator families, conversions and foreign objects.
SET client_min_messages = error;
CREATE SCHEMA kinds;
CREATE FUNCTION kinds.seconds(time, time) RETURNS float8 IMMUTABLE LANGUAGE sql AS 'SELECT extract(epoch FROM $1 - $2)::float8';
CREATE TYPE kinds.hours AS RANGE (subtype = time, subtype_diff = kinds.seconds);
CREATE TYPE kinds.words AS RANGE (subtype = text, collation = "C", multirange_type_name = public.many_words);
COMMENT ON TYPE kinds.hours IS 'opening hours';
GRANT USAGE ON TYPE kinds.hours TO reader;
CREATE TYPE kinds.shop AS (id int, open kinds.hours, names public.many_words);
CREATE TABLE kinds.shops OF kinds.shop (PRIMARY KEY (id), open WITH OPTIONS NOT NULL DEFAULT kinds.hours('09:00', '17:00'),
    EXCLUDE USING gist (open WITH &&));
INSERT INTO kinds.shops VALUES (1, DEFAULT, '{[a,b),["c d",e]}');
CREATE UNLOGGED TABLE kinds.scratch (a serial, b int GENERATED ALWAYS AS IDENTITY);

CREATE PUBLICATION everything FOR ALL TABLES WITH (publish = 'insert');
CREATE PUBLICATION listed FOR TABLE kinds.shops (id, open) WHERE (id > 0) WITH (publish_via_partition_root);
CREATE PUBLICATION by_schema FOR TABLES IN SCHEMA kinds WITH (publish = '');
COMMENT ON PUBLICATION listed IS 'one table';

CREATE FUNCTION kinds.abs_lt(int, int) RETURNS bool IMMUTABLE LANGUAGE sql AS 'SELECT abs($1) < abs($2)';
CREATE FUNCTION kinds.abs_cmp(int, int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT abs($1) - abs($2)';
CREATE OPERATOR kinds.<# (leftarg = int, rightarg = int, function = kinds.abs_lt);
CREATE OPERATOR CLASS kinds.abs_ops FOR TYPE int USING btree AS OPERATOR 1 kinds.<#, FUNCTION 1 kinds.abs_cmp(int, int);
ALTER OPERATOR FAMILY kinds.abs_ops USING btree ADD OPERATOR 1 < (int, bigint), FUNCTION 1 btint48cmp(int, bigint);
COMMENT ON OPERATOR CLASS kinds.abs_ops USING btree IS 'by size';
CREATE DEFAULT CONVERSION kinds.latin FOR 'LATIN1' TO 'UTF8' FROM iso8859_1_to_utf8;

CREATE FOREIGN DATA WRAPPER kinds_wrapper OPTIONS (a 'b');
CREATE SERVER kinds_server VERSION '2' FOREIGN DATA WRAPPER kinds_wrapper OPTIONS (host 'h');
GRANT USAGE ON FOREIGN SERVER kinds_server TO reader;
GRANT USAGE ON FOREIGN DATA WRAPPER kinds_wrapper TO reader;
CREATE USER MAPPING FOR reader SERVER kinds_server OPTIONS ("user" 'u');
CREATE USER MAPPING FOR PUBLIC SERVER kinds_server;
CREATE FOREIGN TABLE kinds.far (id int OPTIONS (column_name 'key') NOT NULL, note text DEFAULT 'none') SERVER kinds_server;
ALTER FOREIGN TABLE kinds.far ALTER note SET STATISTICS 5, ADD CONSTRAINT positive CHECK (id > 0) NOT VALID;
CREATE VIEW kinds.near AS SELECT id FROM kinds.far;

CREATE EXTENSION unaccent SCHEMA kinds;
CREATE INDEX by_names ON kinds.shops (names);
ALTER INDEX kinds.by_names DEPENDS ON EXTENSION unaccent;
ALTER FUNCTION kinds.seconds DEPENDS ON EXTENSION unaccent;

CREATE FUNCTION kinds.abs_eq(int, int) RETURNS bool IMMUTABLE LANGUAGE sql AS 'SELECT abs($1) = abs($2)';
CREATE OPERATOR kinds.=# (leftarg = int, rightarg = int, function = kinds.abs_eq, commutator = OPERATOR(kinds.=#));
CREATE OPERATOR CLASS kinds.size_ops FOR TYPE int USING btree AS OPERATOR 3 kinds.=#, FUNCTION 1 kinds.abs_cmp(int, int);
CREATE OPERATOR CLASS kinds.plain_ops FOR TYPE int USING btree AS OPERATOR 3 =, FUNCTION 1 btint4cmp(int, int);
CREATE TYPE kinds.plainrange AS RANGE (subtype = int, subtype_opclass = kinds.plain_ops);
CREATE TYPE kinds.listrange AS RANGE (subtype = text[], collation = "en-x-icu");
CREATE TABLE kinds.apart (k int, p kinds.plainrange, l kinds.listrange, EXCLUDE (k kinds.size_ops WITH OPERATOR(kinds.=#)));
INSERT INTO kinds.apart VALUES (1, '[1,2]', '[{a},{B}]');
GRANT SELECT (ctid, tableoid) ON kinds.apart TO reader;

CREATE FUNCTION kinds.patois_handler() RETURNS language_handler LANGUAGE c AS '$libdir/plpgsql', 'plpgsql_call_handler';
CREATE TRUSTED LANGUAGE patois HANDLER kinds.patois_handler;
REVOKE USAGE ON LANGUAGE patois FROM PUBLIC;
CREATE TRANSFORM FOR int LANGUAGE patois (FROM SQL WITH FUNCTION time_support, TO SQL WITH FUNCTION int4recv);
COMMENT ON TRANSFORM FOR int LANGUAGE patois IS 'never called';
CREATE FUNCTION kinds.transformed(int) RETURNS int TRANSFORM FOR TYPE int SUPPORT window_rank_support LANGUAGE patois
    AS 'BEGIN RETURN $1; END';
