\timing on
\echo Constructed languages that have a code of two letters
SELECT doc ->> 'alpha_2' AS code, doc ->> 'name' AS name FROM language WHERE doc @> '{"type": "C"}' AND doc ? 'alpha_2' ORDER BY 1;

\echo Old sign languages or German ones, by the words of their names
SELECT doc ->> 'name' AS name
FROM language, to_tsquery('simple', 'sign <-> language & (old | german)') AS query
WHERE to_tsvector('simple', doc) @@ query
ORDER BY ts_rank(to_tsvector('simple', doc), query) DESC, name LIMIT 5;

\echo What one user has looked at
SELECT doc ->> 'page' AS page FROM event WHERE doc @> '{"user": {"id": 4711}}' ORDER BY id;

\echo Failures of paying users, by country
SELECT doc #>> '{user,country}' AS country, count(*), round(avg((doc ->> 'millis')::int)) AS millis
FROM event WHERE doc @> '{"status": 500, "user": {"plan": "paid"}}'
GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 3;

\echo How it finds them
EXPLAIN (COSTS OFF) SELECT * FROM event WHERE doc @? '$.tags[*] ? (@ == "t777")' OR id = 1;

\echo A language that the schema refuses
INSERT INTO language (doc) VALUES ('{"alpha_3": "Klingon", "name": "Klingon", "type": "C"}');
