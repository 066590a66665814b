-- name: query, a line each; for events.sh.
count: SELECT count(*) FROM event
count of some: SELECT count(*) FROM event WHERE site <> 1
sums: SELECT sum(millis), count(*), avg(width) FROM event
sum of decimals: SELECT sum(price), avg(price) FROM event
product of decimals: SELECT sum(price * millis) FROM event WHERE mobile
first and last: SELECT min(day), max(day), max(millis) FROM event
one visitor: SELECT count(*) FROM event WHERE visitor = 4000012
one day: SELECT count(*), sum(millis) FROM event WHERE day = '2024-01-05'
list of texts: SELECT count(*) FROM event WHERE browser IN ('browser 2', 'browser 7', 'browser 11')
part of a text: SELECT count(*) FROM event WHERE url LIKE '%search/1%'
cases: SELECT sum(CASE WHEN mobile THEN millis ELSE 0 END), count(*) FILTER (WHERE width > 1000) FROM event
distinct visitors: SELECT count(DISTINCT visitor) FROM event
distinct phrases: SELECT count(DISTINCT phrase) FROM event
by region: SELECT region, count(*), avg(millis) FROM event GROUP BY region
by browser: SELECT browser, count(*), sum(price) FROM event GROUP BY browser
by browser and width: SELECT browser, width, count(*) FROM event WHERE mobile GROUP BY browser, width
by day: SELECT day, count(*), max(millis) FROM event GROUP BY day
by hour: SELECT date_trunc('hour', happened), count(*) FROM event GROUP BY 1
visitors by region: SELECT region, count(DISTINCT visitor) FROM event GROUP BY region
top visitors: SELECT visitor, count(*) FROM event GROUP BY visitor ORDER BY 2 DESC, 1 LIMIT 10
top phrases: SELECT phrase, count(*) FROM event WHERE phrase <> '' GROUP BY phrase ORDER BY 2 DESC, 1 LIMIT 10
top pages: SELECT count(*) FROM event GROUP BY url ORDER BY 1 DESC LIMIT 10
top of pairs: SELECT site, region, sum(millis) FROM event GROUP BY site, region ORDER BY 3 DESC, 1, 2 LIMIT 10
lengths by site: SELECT site, avg(length(url)) FROM event GROUP BY site HAVING count(*) > 10000
slowest: SELECT id, millis FROM event WHERE region < 10 ORDER BY millis DESC, id LIMIT 10
