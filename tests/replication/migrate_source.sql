-- A source database with each kind of data that `aerolith migrate` treats differently.
CREATE ROLE staff;
CREATE ROLE "App's" LOGIN PASSWORD 'hunter2' IN ROLE staff CONNECTION LIMIT 7 VALID UNTIL '2100-01-01';
ALTER ROLE "App's" SET search_path = "$user", "Odd; ""one""", public;
ALTER DATABASE shop OWNER TO staff;
ALTER DATABASE shop SET TimeZone = 'Asia/Tokyo';
ALTER DATABASE shop SET DateStyle = 'ISO, DMY';
REVOKE TEMPORARY ON DATABASE shop FROM PUBLIC;

CREATE EXTENSION hstore;
CREATE SCHEMA "Odd; ""one""";
CREATE TYPE mood AS ENUM ('low', 'high');
CREATE TABLE "Odd; ""one"""."Types" (
    id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, gone int, "At" timestamptz, span interval, ratio float8,
    moods mood[], doc jsonb, raw bytea, tags hstore, price money, body text, twice int GENERATED ALWAYS AS (id * 2) STORED);
ALTER TABLE "Odd; ""one"""."Types" DROP gone, OWNER TO staff, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
INSERT INTO "Odd; ""one"""."Types" VALUES (DEFAULT, '2020-02-03 23:00Z', '-1 day +2 s', 1 / 3.0, '{low,NULL}',
    '{"a": [1.50]}', '\x00ff', 'k=>v', 1234.5, repeat(E'ü\t\\', 9000));
INSERT INTO "Odd; ""one"""."Types" DEFAULT VALUES;

CREATE TABLE orders (id serial PRIMARY KEY);
CREATE TABLE old_orders () INHERITS (orders);
CREATE TABLE audit (id int REFERENCES orders);
CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO audit VALUES (NEW.id); RETURN NULL; END';
CREATE TRIGGER audit AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION audit();
INSERT INTO orders SELECT FROM generate_series(1, 100);
INSERT INTO old_orders VALUES (-1);

CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY LIST (id);
CREATE TABLE part PARTITION OF parts DEFAULT;
CREATE TABLE deferred (id int PRIMARY KEY DEFERRABLE);
CREATE UNLOGGED TABLE cache (id int PRIMARY KEY, next int GENERATED ALWAYS AS (id + 1) STORED);
CREATE TABLE no_columns ();
INSERT INTO parts VALUES (1);
INSERT INTO deferred VALUES (1);
INSERT INTO cache VALUES (1);
INSERT INTO no_columns DEFAULT VALUES;

CREATE SEQUENCE unused START 5;
SET TimeZone = 'Asia/Tokyo';
CREATE MATERIALIZED VIEW days AS SELECT "At"::date AS day FROM "Odd; ""one"""."Types";
CREATE MATERIALIZED VIEW count_of_days AS SELECT count(day) FROM days;
CREATE MATERIALIZED VIEW unpopulated AS SELECT 1 AS one WITH NO DATA;
SELECT lo_from_bytea(4711, repeat('abc', 400000)::bytea), lo_create(4712);
ALTER LARGE OBJECT 4711 OWNER TO staff;
GRANT SELECT ON LARGE OBJECT 4711 TO PUBLIC;
