-- Aggregates, operators, casts and event triggers, with what needs them: a dump has to make them first.
CREATE EXTENSION citext;
CREATE SCHEMA tools;
CREATE TYPE tools.grade AS ENUM ('low', 'high');
CREATE FUNCTION tools.grade_of(integer) RETURNS tools.grade LANGUAGE sql IMMUTABLE
    AS $$SELECT (CASE WHEN $1 > 5 THEN 'high' ELSE 'low' END)::tools.grade$$;
CREATE CAST (integer AS tools.grade) WITH FUNCTION tools.grade_of(integer) AS ASSIGNMENT;
CREATE CAST (text AS tools.grade) WITH INOUT;
CREATE FUNCTION tools.near(integer, integer) RETURNS boolean LANGUAGE sql IMMUTABLE AS 'SELECT abs($1 - $2) < 2';
CREATE OPERATOR tools.~=~ (LEFTARG = integer, RIGHTARG = integer, FUNCTION = tools.near, COMMUTATOR = OPERATOR(tools.~=~),
    RESTRICT = eqsel, JOIN = eqjoinsel);
CREATE AGGREGATE tools.product (factor integer) (SFUNC = int4mul, STYPE = integer, INITCOND = '1', FINALFUNC = tools.grade_of);
COMMENT ON AGGREGATE tools.product (integer) IS 'graded';
COMMENT ON OPERATOR tools.~=~ (integer, integer) IS 'about';
COMMENT ON CAST (integer AS tools.grade) IS 'above five';
CREATE TABLE tools.mark (pupil citext PRIMARY KEY CHECK (pupil <> 'nobody'), points integer CHECK (NOT points OPERATOR(tools.~=~) 100));
INSERT INTO tools.mark VALUES ('Ann', 3);
CREATE VIEW tools.average AS
    SELECT tools.product(points), max(points::tools.grade) FROM tools.mark WHERE points OPERATOR(tools.~=~) 4 AND pupil LIKE 'a%';
CREATE FUNCTION tools.notice() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN NULL; END';
CREATE EVENT TRIGGER dropping ON sql_drop WHEN TAG IN ('DROP TABLE', 'DROP VIEW') EXECUTE FUNCTION tools.notice();
ALTER EVENT TRIGGER dropping ENABLE ALWAYS;

CREATE TABLE reading (at date NOT NULL, place text COLLATE "de-x-icu", value int CHECK (value > 0), PRIMARY KEY (at, value))
    PARTITION BY RANGE (at);
CREATE TABLE reading_old PARTITION OF reading FOR VALUES FROM (MINVALUE) TO ('2020-01-01') PARTITION BY HASH (value);
CREATE TABLE reading_old_0 PARTITION OF reading_old FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE TABLE reading_new PARTITION OF reading DEFAULT;
CREATE INDEX ON reading (place);
INSERT INTO reading VALUES ('2019-01-01', 'Köln', 1), ('2021-01-01', 'Bonn', 2);
CREATE RULE kept AS ON DELETE TO reading DO INSTEAD NOTHING;
CREATE TABLE stay (during daterange, EXCLUDE USING gist (during WITH &&));

CREATE TEXT SEARCH DICTIONARY public.synonyms (TEMPLATE = synonym, SYNONYMS = synonym_sample, CASESENSITIVE = 0);
CREATE TEXT SEARCH CONFIGURATION public.words (PARSER = default);
ALTER TEXT SEARCH CONFIGURATION public.words ADD MAPPING FOR asciiword, word WITH public.synonyms, english_stem;
COMMENT ON TEXT SEARCH CONFIGURATION public.words IS 'with synonyms';
CREATE TABLE public.article (body text, plain tsvector, own tsvector GENERATED ALWAYS AS (to_tsvector('public.words', body)) STORED);
CREATE INDEX article_words ON public.article USING gin (to_tsvector('english', body));
CREATE TRIGGER plain BEFORE INSERT ON public.article FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger(plain, 'public.words', body);
INSERT INTO public.article VALUES ('postgres has indices');

CREATE COLLATION public.by_number (provider = icu, locale = 'und-u-kn');
CREATE COLLATION public.by_bytes FROM "C";
COMMENT ON COLLATION public.by_number IS 'natural order';
CREATE TABLE public.address (house text COLLATE public.by_number NOT NULL UNIQUE, city text, zip int);
CREATE INDEX address_city ON public.address (lower(city) COLLATE public.by_bytes);
ALTER INDEX public.address_city ALTER 1 SET STATISTICS 500;
ALTER TABLE public.address ALTER zip SET (n_distinct = -0.5), REPLICA IDENTITY USING INDEX address_house_key;
ALTER TABLE public.article REPLICA IDENTITY FULL;
CREATE VIEW public.cities AS SELECT city COLLATE public.by_number AS city FROM public.address;
CREATE STATISTICS public.address_zip (dependencies) ON city, zip FROM public.address;
ALTER STATISTICS public.address_zip SET STATISTICS 200;
COMMENT ON STATISTICS public.address_zip IS 'a zip code has one city';
