CREATE TABLE users (id bigint PRIMARY KEY, email text UNIQUE, name text, org int, deleted bool, profile jsonb);
CREATE TABLE orders (id bigint PRIMARY KEY, user_id bigint, status text, created timestamptz NOT NULL,
  shipped timestamp, total numeric(12, 2), ref text);
CREATE TABLE items (id bigint PRIMARY KEY, order_id bigint, product_id int, qty int);
CREATE TABLE products (id int PRIMARY KEY, parent int, name text, price numeric);
CREATE TABLE jobs (id bigint PRIMARY KEY, state text, run_at int);
CREATE TABLE people (name text COLLATE "en-US-x-icu");
CREATE TABLE bookings (id int, during tstzrange);
CREATE TABLE events (day int, id int, user_id bigint) PARTITION BY RANGE (day);
SELECT format('CREATE TABLE events_%s PARTITION OF events FOR VALUES FROM (%1$s) TO (%s)', d, d + 1)
  FROM generate_series(0, 99) d \gexec
SELECT format('CREATE TABLE model_%s (id int PRIMARY KEY, name text NOT NULL, n int DEFAULT 0, at date)', m)
  FROM generate_series(1, 1000) m \gexec

INSERT INTO users SELECT g, g || '@example.org', 'User ' || g, g % 1000, g % 20 = 0,
  jsonb_build_object('plan', g % 5, 'code', g) FROM generate_series(1, 20000) g;
INSERT INTO orders SELECT g, g * 7919 % 20000 + 1, CASE WHEN g % 100 = 1 THEN 'open' ELSE 'done' END,
  timestamptz '2025-01-01' + g * interval '1 minute', timestamp '2025-01-02' + nullif(g % 500, 0) * interval '1 ms' +
  g * interval '1 minute', g * 31 % 10007 / 10.0, md5(g::text) FROM generate_series(1, 100000) g;
INSERT INTO items SELECT g, (g + 2) / 3, g * 13 % 5000 + 1, g % 7 + 1 FROM generate_series(1, 300000) g;
INSERT INTO products SELECT g, nullif(g / 4, 0), 'Product ' || g, g % 90 FROM generate_series(1, 5000) g;
INSERT INTO jobs SELECT g, 'ready', g FROM generate_series(1, 100000) g;
INSERT INTO people SELECT md5(g::text) FROM generate_series(1, 20000) g;
INSERT INTO bookings SELECT g, tstzrange(t, t + interval '1 hour')
  FROM generate_series(1, 20000) g, LATERAL (SELECT timestamptz '2025-01-01' + g * interval '1 hour') s (t);
INSERT INTO events SELECT g % 100, g, g % 20000 FROM generate_series(1, 50000) g;

CREATE INDEX ON users (org, id);
CREATE INDEX ON users (lower(name));
CREATE INDEX ON users (id) WHERE deleted;
CREATE INDEX ON users USING gin (profile);
CREATE INDEX ON orders (user_id, created);
CREATE INDEX ON orders (created, id);
CREATE INDEX ON orders (shipped);
CREATE INDEX ON orders (ref text_pattern_ops);
CREATE INDEX ON orders (status, id);
CREATE INDEX ON orders (total) WHERE status = 'open';
CREATE INDEX ON items (order_id);
CREATE INDEX ON items (product_id, qty);
CREATE INDEX ON products (parent);
CREATE INDEX ON jobs (run_at) WHERE state = 'ready';
CREATE INDEX ON people (name);
CREATE INDEX ON bookings USING gist (during);
CREATE INDEX ON events (id);
CREATE VIEW order_totals AS SELECT user_id, count(*) AS n, sum(total) AS total FROM orders GROUP BY user_id;
CREATE FUNCTION done_orders() RETURNS SETOF orders STABLE LANGUAGE sql AS $$ SELECT * FROM orders WHERE status = 'done' $$;
CREATE FUNCTION orders_of(wanted bigint) RETURNS bigint STABLE LANGUAGE plpgsql
  AS $$ BEGIN RETURN (SELECT count(*) FROM orders WHERE wanted IS NULL OR user_id = wanted); END $$;
VACUUM ANALYZE users, orders, items, products, jobs, people, bookings, events;
