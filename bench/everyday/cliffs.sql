-- The tables of cliffs.py.
CREATE EXTENSION hstore;
CREATE EXTENSION btree_gist;
CREATE TABLE large AS
SELECT id, string_agg(md5(id || k::text), ' ') AS ascii, string_agg(md5(id || k::text), 'é') AS utf8,
       decode(string_agg(md5(id || k::text), ''), 'hex') AS bytes, array_agg(k * 7) AS integers, array_agg('e' || k) AS strings,
       jsonb_object_agg('k' || k, jsonb_build_object('n', k)) AS object, jsonb_agg(k) AS list, json_object_agg('k' || k, k) AS json_text,
       array_to_tsvector(array_agg('w' || k)) AS words, hstore(array_agg('k' || k), array_agg(k::text)) AS pairs
FROM generate_series(1, 8) id, generate_series(1, 20000) k GROUP BY id;
ALTER TABLE large ADD PRIMARY KEY (id);

CREATE TABLE entry (id int PRIMARY KEY, account int, code text, plain int, price numeric(12, 2), wide numeric, long numeric);
INSERT INTO entry SELECT k, k * 7919 % 10000, 'c' || k * 31 % 50000, k % 5000, k % 9973 / 7.0, k * 1234567890123456789.0123456789,
                         CASE WHEN k <= 2000 THEN repeat(k::text, 50)::numeric / 7 END
FROM generate_series(1, 50000) k;
CREATE INDEX ON entry (account);
CREATE INDEX ON entry (code);

CREATE TABLE place (id int PRIMARY KEY, room int, period int8range, at point, area box, network inet);
INSERT INTO place SELECT k, k % 100, int8range(k * 10, k * 10 + 25), p, box(p, p + point(3, 3)), set_masklen('10.0.0.0'::inet + k * 256, 24)
FROM generate_series(1, 30000) k, point(k * 7919 % 1000, k * 104729::bigint % 997) p;
CREATE INDEX ON place USING gist (period);
CREATE INDEX ON place USING gist (at);
CREATE INDEX ON place USING gist (area);
CREATE INDEX ON place USING gist (network inet_ops);
ALTER TABLE place ADD EXCLUDE USING gist (room WITH =, period WITH &&);

CREATE TABLE small (id int PRIMARY KEY, parent int REFERENCES small ON DELETE CASCADE, note text);
INSERT INTO small SELECT k, nullif(k / 3, 0), 'n' || k FROM generate_series(1, 1000) k;
CREATE INDEX ON small (parent);
CREATE FUNCTION unchanged() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER unchanged BEFORE UPDATE ON small FOR EACH ROW EXECUTE FUNCTION unchanged();
CREATE FUNCTION is_set(value anyelement) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN value IS NOT NULL; END';
VACUUM ANALYZE;
