-- One warehouse with the tables and cardinalities of TPC-C 5.11, clauses 1.3 and 4.3. Addresses are one column.
CREATE SCHEMA tpcc;
SET search_path = tpcc;
CREATE TABLE warehouse (w int PRIMARY KEY, name text, address text, tax numeric(4, 4), ytd numeric(12, 2));
CREATE TABLE district (w int, d int, name text, address text, tax numeric(4, 4), ytd numeric(12, 2), next_o int,
  PRIMARY KEY (w, d));
CREATE TABLE customer (w int, d int, c int, first text, last text, address text, credit char(2), discount numeric(4, 4),
  balance numeric(12, 2), ytd numeric(12, 2), payments int, deliveries int, data text, PRIMARY KEY (w, d, c));
CREATE TABLE history (w int, d int, c int, at timestamp, amount numeric(6, 2), data text);
CREATE TABLE orders (w int, d int, o int, c int, entered timestamp, carrier int, lines int, PRIMARY KEY (w, d, o));
CREATE TABLE new_order (w int, d int, o int, PRIMARY KEY (w, d, o));
CREATE TABLE order_line (w int, d int, o int, line int, i int, delivered timestamp, quantity int, amount numeric(6, 2),
  info char(24), PRIMARY KEY (w, d, o, line));
CREATE TABLE item (i int PRIMARY KEY, name text, price numeric(5, 2), data text);
CREATE TABLE stock (w int, i int, quantity int, info text, ytd int, orders int, data text, PRIMARY KEY (w, i));

INSERT INTO warehouse VALUES (1, 'main', md5(''), 0.1, 300000);
INSERT INTO district SELECT 1, d, 'district ' || d, md5(d::text), d / 100.0, 30000, 3001 FROM generate_series(1, 10) d;
INSERT INTO customer SELECT 1, d, c, md5(c::text), 'name' || c % 1000, md5(d::text), CASE c % 10 WHEN 0 THEN 'BC' ELSE 'GC' END,
  c % 50 / 100.0, -10, 10, 1, 0, repeat(md5(c::text), 12) FROM generate_series(1, 10) d, generate_series(1, 3000) c;
INSERT INTO history SELECT w, d, c, '2025-01-01', 10, 'opened' FROM customer;
INSERT INTO orders SELECT 1, d, o, o * 7 % 3000 + 1, '2025-01-01', CASE WHEN o <= 2100 THEN o % 10 + 1 END, o % 11 + 5
  FROM generate_series(1, 10) d, generate_series(1, 3000) o;
INSERT INTO new_order SELECT w, d, o FROM orders WHERE carrier IS NULL;
INSERT INTO order_line SELECT w, d, o, line, (o * 7919 + line * 104729 + d) % 100000 + 1,
  CASE WHEN carrier IS NOT NULL THEN entered END, 5, o % 100, 'loaded' FROM orders, generate_series(1, lines) line;
INSERT INTO item SELECT i, 'item ' || i, i % 99 + 1, md5(i::text) FROM generate_series(1, 100000) i;
INSERT INTO stock SELECT 1, i, i % 91 + 10, repeat(md5(i::text), 8), 0, 0, md5(i::text) FROM generate_series(1, 100000) i;
CREATE INDEX ON customer (w, d, last, first);
CREATE INDEX ON orders (w, d, c, o);
VACUUM ANALYZE warehouse, district, customer, history, orders, new_order, order_line, item, stock;
