-- Objects and values that contain OIDs, for database_copy.cpp. The role "keeper" exists.
CREATE SCHEMA cp AUTHORIZATION keeper;
SET search_path = cp, public;
CREATE TYPE mood AS ENUM ('sad', 'ok');
CREATE DOMAIN good AS mood CHECK (VALUE <> 'sad');
CREATE TYPE pair AS (m mood, ms mood[], rel regclass);
CREATE FUNCTION score(mood) RETURNS int IMMUTABLE RETURN CASE WHEN $1 = 'ok' THEN 1 ELSE 0 END;
CREATE FUNCTION best(mood[]) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN cp.score($1[1]); END';
CREATE FUNCTION plus(int, mood) RETURNS int IMMUTABLE RETURN $1 + score($2);
CREATE OPERATOR + (LEFTARG = int, RIGHTARG = mood, FUNCTION = plus);
CREATE AGGREGATE total(mood) (SFUNC = plus, STYPE = int, INITCOND = 0);
CREATE CAST (mood AS int) WITH FUNCTION score(mood);
CREATE TEXT SEARCH DICTIONARY words (TEMPLATE = simple);
CREATE TEXT SEARCH CONFIGURATION plain (COPY = english);
ALTER TEXT SEARCH CONFIGURATION plain ALTER MAPPING FOR asciiword WITH words;
CREATE EXTENSION hstore SCHEMA cp;

CREATE TABLE item (id serial PRIMARY KEY, m mood, name citext UNIQUE, doc jsonb, body text);
INSERT INTO item (m, name, doc, body)
    SELECT 'ok', 'Name' || g, jsonb_build_object('k', g % 10), 'running ' || g FROM generate_series(1, 3000) g;
UPDATE item SET doc = (SELECT jsonb_object_agg(g, md5(g::text)) FROM generate_series(1, 3000) g) WHERE id = 1;
CREATE INDEX ON item USING gin (doc);
CREATE INDEX ON item USING gin (to_tsvector('plain', body));
UPDATE item SET doc = '{"k": 11}' WHERE id = 3;
GRANT SELECT (name) ON item TO keeper;
CREATE POLICY own ON item TO keeper USING (m = 'ok');

CREATE TABLE nested (rel regclass PRIMARY KEY, who regrole, ms mood[], gs good[], p pair, ps pair[], h hstore[], doc jsonb);
INSERT INTO nested SELECT 'item', 'keeper', '{ok,NULL,sad}', '{{ok},{ok}}', '(ok,{sad},item)',
    ARRAY['(sad,"{ok,ok}",nested)'::pair, NULL], ARRAY['a=>1'::hstore], doc FROM item WHERE id = 1;
INSERT INTO nested (rel) VALUES ('pg_class'), ('item_pkey');
ALTER TABLE nested ADD later pair DEFAULT '(ok,{ok},item)';
CREATE INDEX ON nested (best(ms)) INCLUDE (p);
CREATE INDEX ON nested USING gin (ms);

CREATE TABLE split (ms mood[], n int) PARTITION BY LIST (ms);
CREATE TABLE split_ok PARTITION OF split FOR VALUES IN ('{ok}');
CREATE TABLE split_rest PARTITION OF split DEFAULT;
CREATE INDEX ON split (n);
INSERT INTO split VALUES ('{ok}', 1), ('{sad}', 2);

CREATE TABLE keyless (n int REFERENCES item) WITH (retention = '1h');
INSERT INTO keyless SELECT generate_series(1, 3000);
CREATE TABLE hashed (id int PRIMARY KEY) WITH (sharding = 'hash', shards = 2, replicas = 1);
INSERT INTO hashed SELECT generate_series(1, 100);
CREATE VIEW summary AS
    SELECT total(m), 1 + 'ok'::mood AS two, max(m::int), '(ok,{sad},item)'::pair AS p, 'item'::regclass AS rel FROM item;
CREATE MATERIALIZED VIEW kept AS SELECT * FROM summary;
CREATE SEQUENCE unused START 7;
COMMENT ON TABLE item IS 'the items';
SELECT lo_from_bytea(4242, 'large');
ALTER LARGE OBJECT 4242 OWNER TO keeper;
ALTER DEFAULT PRIVILEGES IN SCHEMA cp GRANT SELECT ON TABLES TO keeper;
ANALYZE;
