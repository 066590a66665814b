-- Scans and aggregates
SELECT count(*), count(note), sum(amount), avg(amount), min(day), max(paid), sum(person), max(shop), avg(shop), min(price), max(carrier) FROM purchase;
SELECT sum(price * amount), avg(price * (1 - rebate)) FROM purchase WHERE day BETWEEN '2021-01-01' AND '2022-06-30' AND rebate < 0.12 AND amount <> 3;
SELECT sum(CASE WHEN is_gift THEN price ELSE 0 END), count(*) FILTER (WHERE amount > 30), sum(coalesce(person, 0)) FROM purchase WHERE shop <> 5;
SELECT count(*) FROM purchase WHERE note LIKE '%door 12%' OR carrier IN ('carrier 1', 'carrier 4') AND state = 'B';
SELECT count(*), sum(amount) FROM purchase WHERE is_gift AND paid::date > day AND person + item > 1000;
SELECT count(*) FROM purchase WHERE day = '2020-03-04' AND note IS NOT NULL;
SELECT count(*) FROM purchase WHERE note NOT LIKE '%77%house' AND carrier <> 'carrier 2';
SELECT count(DISTINCT person), count(DISTINCT note) FROM purchase;
SELECT sum(weight), stddev_samp(weight), max(weight) FROM item WHERE price > 10;

-- Groups
SELECT state, is_gift, count(*), sum(amount), sum(price), avg(rebate), sum(price * (1 - rebate) * (1 + rebate)) FROM purchase GROUP BY 1, 2 ORDER BY 1, 2;
SELECT shop, count(*), avg(amount), max(amount), min(price), count(DISTINCT item) FROM purchase GROUP BY shop;
SELECT carrier, shop, avg(length(note)) FROM purchase GROUP BY 1, 2 HAVING count(*) > 440;
SELECT date_trunc('day', paid), extract(year FROM day), sum(price) FROM purchase WHERE is_gift GROUP BY 1, 2 ORDER BY 3 DESC LIMIT 20;
SELECT person, count(*) FROM purchase GROUP BY person ORDER BY 2 DESC, 1 LIMIT 10;
SELECT note, count(*) FROM purchase GROUP BY note ORDER BY 2 DESC, 1 LIMIT 10;
SELECT id, sum(price) FROM purchase GROUP BY id HAVING sum(price) > 14000;
SELECT item, day, sum(amount) FROM purchase GROUP BY 1, 2 ORDER BY 3 DESC LIMIT 10;
SELECT country, city, carrier, sum(price), avg(amount) FROM purchase JOIN shop s ON s.id = shop WHERE day < '2021-01-01' GROUP BY ROLLUP (1, 2, 3) ORDER BY 1, 2, 3;

-- Joins and subqueries
SELECT kind, country, sum(p.price - i.price * amount) FROM purchase p JOIN item i ON i.id = item JOIN shop s ON s.id = shop WHERE i.name LIKE '%ab%' GROUP BY 1, 2;
SELECT c.name, c.balance, city, sum(price) FROM purchase JOIN person c ON c.id = person JOIN shop s ON s.id = home
    WHERE state = 'A' AND day >= '2023-01-01' GROUP BY 1, 2, 3 ORDER BY 4 DESC LIMIT 20;
SELECT n, count(*) FROM (SELECT c.id, count(p.id) AS n FROM person c LEFT JOIN purchase p ON person = c.id AND amount > 5 GROUP BY 1) t GROUP BY n;
SELECT count(*) FROM person c WHERE NOT EXISTS (SELECT FROM purchase WHERE person = c.id) AND balance > (SELECT avg(balance) FROM person);
SELECT carrier, count(*) FROM purchase a WHERE is_gift AND EXISTS (SELECT FROM purchase b WHERE b.id = a.id AND b.item <> a.item AND b.amount > 20) GROUP BY 1;
SELECT sum(p.price) FROM purchase p JOIN item i ON i.id = item WHERE kind = 'kind 3' AND weight < 50 AND amount < (SELECT avg(amount) FROM purchase WHERE item = i.id);
SELECT count(*) FROM purchase a JOIN purchase b USING (item, shop) WHERE a.day < '2020-06-01' AND a.price < b.price;
SELECT count(*) FROM person a FULL JOIN person b ON a.name = b.name AND a.id < b.id;
SELECT count(*) FROM item WHERE id NOT IN (SELECT item FROM purchase WHERE amount = 1);
SELECT count(*) FROM (SELECT person, day FROM purchase WHERE state = 'A' INTERSECT SELECT person, day FROM purchase WHERE is_gift) t;
WITH yearly AS (SELECT person, extract(year FROM day) AS year, sum(price) AS spent FROM purchase GROUP BY 1, 2)
    SELECT count(*) FROM yearly a JOIN yearly b ON a.person = b.person AND b.year = a.year + 1 WHERE b.spent / a.spent > 2;

-- Orders and windows
SELECT id, price FROM purchase WHERE shop < 50 ORDER BY price DESC, id LIMIT 50;
SELECT id, note, day, price FROM purchase WHERE shop < 30 ORDER BY note, day;
SELECT sum(place), max(so_far) FROM (SELECT rank() OVER w AS place, sum(price) OVER w AS so_far FROM purchase WHERE is_gift WINDOW w AS (PARTITION BY shop ORDER BY day)) t;

-- Indexes and documents
SELECT sum(price) FROM purchase WHERE item BETWEEN 100 AND 200 OR person = 12;
SELECT count(*), max(note) FROM purchase WHERE paid BETWEEN '2021-01-01' AND '2021-01-20';
SELECT count(*) FROM person WHERE profile @> '{"likes": ["kind 3"]}';
SELECT name FROM person WHERE profile @@ '$.level == 5';
SELECT profile ->> 'level', count(*) FROM person GROUP BY 1;
