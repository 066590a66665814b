INSERT INTO person (name, mail, born, score) VALUES ('Ada', 'ada@example.org', '1815-12-10', 12.5), ('Grace', NULL, '1906-12-09', 0);
INSERT INTO shop.item (code, price, tags, data, made, ok) VALUES
    ('ab', 1.50, '{red,"two words"}', '{"k": [1, 2]}', '2020-02-29 12:00:00+00', false), ('cd', NULL, NULL, '{}', '1999-12-31 23:59:59.5+00', NULL);
INSERT INTO plain VALUES (1, E'tab\there'), (2, E'line\nbreak'), (3, NULL);
SELECT nextval('counter');
CREATE TABLE line (item bigint, code char(4), person int REFERENCES person ON DELETE CASCADE, amount int CHECK (amount > 0),
    twice int GENERATED ALWAYS AS (amount * 2) STORED, FOREIGN KEY (item, code) REFERENCES shop.item);
INSERT INTO line SELECT id, code, 1, 3 FROM shop.item WHERE code = 'ab';
SELECT lo_from_bytea(4201, '\x00ff'), lo_from_bytea(4202, 'a page'), lo_create(4203);
COMMENT ON LARGE OBJECT 4201 IS 'two bytes';
GRANT SELECT ON LARGE OBJECT 4202 TO reader;
ALTER LARGE OBJECT 4203 OWNER TO writer;
CREATE MATERIALIZED VIEW priced AS SELECT code, price FROM shop.item WHERE price > 0;
CREATE UNIQUE INDEX ON priced (code);
CREATE MATERIALIZED VIEW later AS SELECT code FROM priced WITH NO DATA;
CREATE TABLE long_line (more text DEFAULT 'm', CHECK (more <> '')) INHERITS (line);
INSERT INTO long_line (amount) VALUES (4);
CREATE FOREIGN DATA WRAPPER nowhere OPTIONS (debug 'on');
CREATE SERVER away TYPE 'some' FOREIGN DATA WRAPPER nowhere OPTIONS (host 'h');
CREATE FOREIGN TABLE far (id int NOT NULL) SERVER away OPTIONS (file 'f');
