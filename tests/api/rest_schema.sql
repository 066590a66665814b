-- The schema of rest_test.py and rest_generated_test.py. It also loads into PostgreSQL.
CREATE ROLE reader LOGIN PASSWORD 'secret';
CREATE TYPE genre AS ENUM ('poetry', 'crime', 'travel');
CREATE TABLE authors (id int PRIMARY KEY, name text COLLATE "C", mentor int REFERENCES authors, active bool, pin text);
CREATE TABLE books (
    id int PRIMARY KEY, author int REFERENCES authors, editor int REFERENCES authors, title text COLLATE "C",
    price numeric(6, 2), genre genre, sizes int[], meta jsonb, pages int4range, published date);
CREATE INDEX ON books (author);
CREATE TABLE covers (id int PRIMARY KEY REFERENCES books, "ink, colour" text COLLATE "C");
CREATE TABLE shops (id int UNIQUE, region int, number int, PRIMARY KEY (region, number));
CREATE TABLE stock (
    book int REFERENCES books, region int, number int, PRIMARY KEY (book, region, number),
    FOREIGN KEY (region, number) REFERENCES shops);
CREATE VIEW offers WITH (security_invoker) AS
    WITH cheap (code, writer) AS (SELECT id, author, price FROM books WHERE price < 30)
    SELECT c.code AS id, writer, price * 2 AS doubled FROM (SELECT * FROM cheap) c;
CREATE FUNCTION shout(books) RETURNS text STABLE LANGUAGE sql AS 'SELECT $1.title || ''!''';
CREATE FUNCTION sequels(books) RETURNS SETOF books STABLE LANGUAGE sql
    AS 'SELECT * FROM books WHERE author = $1.author AND id > $1.id';
CREATE FUNCTION books_after(low int DEFAULT 3) RETURNS SETOF books STABLE LANGUAGE sql
    AS 'SELECT * FROM books WHERE id > low';

INSERT INTO authors
SELECT i, (ARRAY['Ada', 'O''Neil', 'a,b', 'x"y\z', NULL, 'Åsa (jr)', ''])[i % 7 + 1], nullif(i / 3, 0),
       (ARRAY[true, false, NULL])[i % 3 + 1], 'pin'
FROM generate_series(1, 12) i;
INSERT INTO books
SELECT i, nullif(i * 7 % 10, 0), nullif(i % 4, 0), (ARRAY['red foxes', 'Ada', NULL, 'a fox runs', 'a,b'])[i % 5 + 1],
       nullif(i * 11 % 17, 0) * 2.5, (enum_range(NULL::genre))[i % 4], ARRAY[i % 3, i % 5],
       CASE WHEN i % 6 > 0
          THEN jsonb_build_object('n', i % 4, 'list', ARRAY[i % 2, 7], 'o', '{"k-1": "Ada"}'::json) END,
       int4range(i % 7, i % 7 + i % 4), date '2020-01-01' + i % 9
FROM generate_series(1, 30) i;
INSERT INTO covers SELECT i, (ARRAY['Ada', 'red', NULL])[i % 3 + 1] FROM generate_series(1, 30, 2) i;
INSERT INTO shops SELECT i, i % 2, i / 2 FROM generate_series(1, 6) i;
INSERT INTO stock SELECT b.id, region, number FROM books b, shops s WHERE (b.id * 3 + s.id * s.id) % 7 < 2;

ALTER TABLE authors ENABLE ROW LEVEL SECURITY;
ALTER TABLE books ENABLE ROW LEVEL SECURITY;
ALTER TABLE stock ENABLE ROW LEVEL SECURITY;
CREATE POLICY visible ON authors USING (id <> 4);
CREATE POLICY visible ON books USING (id % 8 <> 0);
CREATE POLICY visible ON stock USING (book % 5 <> number);
GRANT SELECT (id, name, mentor, active) ON authors TO reader;
GRANT SELECT ON books, covers, shops, stock, offers TO reader;
GRANT UPDATE (published) ON books TO reader;
