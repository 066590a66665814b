CREATE FUNCTION draw(id int, what int, count int) RETURNS int IMMUTABLE LANGUAGE sql RETURN (hashtext((id * 64 + what)::text) & 2147483647) % count;

CREATE TABLE shop (id smallint PRIMARY KEY, city varchar(20), country char(10));
CREATE TABLE item (id int PRIMARY KEY, name text, kind char(12), weight float8, price numeric(9, 2));
CREATE TABLE person (id bigint PRIMARY KEY, name varchar(40), born date, home int, balance numeric(12, 2), profile jsonb);
CREATE TABLE purchase (id int, line smallint, person bigint, item int, shop smallint, amount int, price numeric(12, 2), rebate numeric(4, 2),
                       day date, paid timestamp, is_gift boolean, state char(1), carrier text, note text, PRIMARY KEY (id, line));

INSERT INTO shop SELECT g, 'city ' || g % 60, 'country ' || g % 9 FROM generate_series(0, 199) g;
INSERT INTO item SELECT g, 'item ' || md5(g::text), 'kind ' || draw(g, 1, 40), draw(g, 2, 8000) / 8.0, draw(g, 3, 90000) * 0.01 FROM generate_series(0, 19999) g;
INSERT INTO person SELECT g, 'person ' || draw(g, 1, 1000000), date '1950-01-01' + draw(g, 2, 20000), nullif(draw(g, 3, 201), 200), draw(g, 4, 1000000) * 0.01,
    jsonb_build_object('level', draw(g, 5, 100), 'likes', jsonb_build_array('kind ' || draw(g, 6, 40), 'kind ' || draw(g, 7, 40)))
FROM generate_series(0, 39999) g;

\copy (SELECT g / 3, g % 3, nullif(draw(g / 3, 1, 30000), 7), draw(g, 2, 20000), draw(g / 3, 3, 200), 1 + draw(g, 4, 40), draw(g, 5, 500000) * 0.01, draw(g, 6, 20) * 0.01, date '2020-01-01' + draw(g / 3, 7, 1500), timestamp '2020-01-01' + g * interval '3 min', draw(g, 8, 5) = 0, chr(65 + draw(g, 9, 3)), 'carrier ' || draw(g, 10, 7), CASE WHEN draw(g, 11, 9) > 0 THEN 'leave at door ' || draw(g, 12, 70000) || ' of the house' END FROM generate_series(0, 599999) g) TO purchase.tsv
\copy purchase FROM purchase.tsv
\copy purchase TO /dev/null
\copy person TO person.csv (FORMAT csv)
TRUNCATE person;
\copy person FROM person.csv (FORMAT csv)

CREATE INDEX ON purchase (item, shop);
CREATE INDEX ON purchase (person);
CREATE INDEX ON purchase (paid);
CREATE UNIQUE INDEX ON item (name);
CREATE INDEX ON person (name);
CREATE INDEX ON person USING gin (profile);
INSERT INTO person SELECT id + 40000, name, born, home, balance, profile FROM person WHERE id < 10000;
DELETE FROM person WHERE id >= 48000;
ANALYZE;
