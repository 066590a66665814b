-- For DuckDB: fills the tables of schema.sql at scale getvariable('scale') with the sizes and distributions of TPC-H (clause 4.2.3). The
-- rows are not those of its dbgen, so neither are the answers.
CREATE MACRO draw(key, what, low, high) AS low + (hash(hash(key, what)) % (high - low + 1)::UBIGINT)::INT;
CREATE MACRO one_of(key, what, words) AS words[draw(key, what, 1, len(words))];
CREATE MACRO cents(amount) AS (amount::DECIMAL(15, 0) * 0.01)::DECIMAL(15, 2);
CREATE MACRO scaled(count) AS (count * getvariable('scale'))::INT;
CREATE MACRO word(key, what) AS one_of(key, what, string_split(
    'special requests pending deposits final accounts regular packages ironic ideas even foxes bold theodolites silent instructions ' ||
    'express platelets unusual excuses carefully quickly furiously slyly blithely sleep wake nag haggle cajole boost about above along the', ' '));
CREATE MACRO prose(key, shortest, longest) AS
    trim(array_to_string([word(key, 100 + n) FOR n IN range(longest // 6)], ' ')[:draw(key, 'length', shortest, longest)]);
CREATE MACRO phone(key, nation) AS format('{}-{}-{}-{}', nation + 10, draw(key, 1, 100, 999), draw(key, 2, 100, 999), draw(key, 3, 1000, 9999));
CREATE MACRO price(part) AS 90000 + part // 10 % 20001 + 100 * (part % 1000);
CREATE MACRO supplier_of(part, n) AS (part + n * (scaled(10000) // 4 + (part - 1) // scaled(10000))) % scaled(10000) + 1;
CREATE MACRO color(key, n) AS one_of(key, n, string_split(
    'almond antique aquamarine azure beige bisque black blanched blue blush brown burlywood burnished chartreuse chiffon chocolate coral ' ||
    'cornflower cornsilk cream cyan dark deep dim dodger drab firebrick floral forest frosted gainsboro ghost goldenrod green grey honeydew ' ||
    'hot indian ivory khaki lace lavender lawn lemon light lime linen magenta maroon medium metallic midnight mint misty moccasin navajo ' ||
    'navy olive orange orchid pale papaya peach peru pink plum powder puff purple red rose rosy royal saddle salmon sandy seashell sienna ' ||
    'sky slate smoke snow spring steel tan thistle tomato turquoise violet wheat white yellow', ' '));

INSERT INTO region SELECT k, ['AFRICA', 'AMERICA', 'ASIA', 'EUROPE', 'MIDDLE EAST'][k + 1], prose(k, 31, 115) FROM range(5) t(k);
INSERT INTO nation SELECT k,
    string_split('ALGERIA,ARGENTINA,BRAZIL,CANADA,EGYPT,ETHIOPIA,FRANCE,GERMANY,INDIA,INDONESIA,IRAN,IRAQ,JAPAN,JORDAN,KENYA,MOROCCO,' ||
                 'MOZAMBIQUE,PERU,CHINA,ROMANIA,SAUDI ARABIA,VIETNAM,RUSSIA,UNITED KINGDOM,UNITED STATES', ',')[k + 1],
    '0111403322442400012342331'[k + 1]::INT, prose(k, 31, 114)
FROM range(25) t(k);
INSERT INTO supplier SELECT k, printf('Supplier#%09d', k), md5(k::TEXT)[:draw(k, 'address', 10, 32)], draw(k, 'supplier', 0, 24) AS nation,
    phone(k, nation), cents(draw(k, 'credit', -99999, 999999)),
    CASE WHEN k % 2000 = 358 THEN 'Customer ' || word(k, 0) || ' Complaints' ELSE prose(k, 25, 100) END
FROM range(1, scaled(10000) + 1) t(k);
INSERT INTO customer SELECT k, printf('Customer#%09d', k), md5(k::TEXT)[:draw(k, 'address', 10, 32)], draw(k, 'customer', 0, 24) AS nation,
    phone(k, nation), cents(draw(k, 'balance', -99999, 999999)),
    one_of(k, 'segment', ['AUTOMOBILE', 'BUILDING', 'FURNITURE', 'MACHINERY', 'HOUSEHOLD']), prose(k, 29, 116)
FROM range(1, scaled(150000) + 1) t(k);
INSERT INTO part SELECT k, concat_ws(' ', color(k, 1), color(k, 2), color(k, 3), color(k, 4), color(k, 5))[:55],
    'Manufacturer#' || draw(k, 'maker', 1, 5), 'Brand#' || draw(k, 'maker', 1, 5) || draw(k, 'brand', 1, 5),
    concat_ws(' ', one_of(k, 'grade', ['STANDARD', 'SMALL', 'MEDIUM', 'LARGE', 'ECONOMY', 'PROMO']),
              one_of(k, 'finish', ['ANODIZED', 'BURNISHED', 'PLATED', 'POLISHED', 'BRUSHED']),
              one_of(k, 'metal', ['TIN', 'NICKEL', 'BRASS', 'STEEL', 'COPPER'])),
    draw(k, 'size', 1, 50),
    one_of(k, 'volume', ['SM', 'LG', 'MED', 'JUMBO', 'WRAP']) || ' ' || one_of(k, 'box', ['CASE', 'BOX', 'BAG', 'JAR', 'PKG', 'PACK', 'CAN', 'DRUM']),
    cents(price(k)), prose(k, 5, 22)
FROM range(1, scaled(200000) + 1) t(k);
INSERT INTO partsupp SELECT k // 4, supplier_of(k // 4, k % 4), draw(k, 'stock', 1, 9999), cents(draw(k, 'cost', 100, 100000)), prose(k, 49, 198)
FROM range(4, 4 * scaled(200000) + 4) t(k);

CREATE MACRO order_key(k) AS k // 8 * 32 + k % 8;
CREATE MACRO order_date(key) AS DATE '1992-01-01' + draw(key::INT, 'ordered', 0, 2405);
INSERT INTO lineitem
SELECT key, part, supplier_of(part, draw(k, 'from', 0, 3)), k % 8, quantity, cents(quantity * price(part)), cents(draw(k, 'discount', 0, 10)),
    cents(draw(k, 'tax', 0, 8)), CASE WHEN received > DATE '1995-06-17' THEN 'N' ELSE one_of(k, 'returned', ['R', 'A']) END,
    CASE WHEN shipped > DATE '1995-06-17' THEN 'O' ELSE 'F' END, shipped, order_date(key) + draw(k, 'promised', 30, 90), received,
    one_of(k, 'instruction', ['DELIVER IN PERSON', 'COLLECT COD', 'NONE', 'TAKE BACK RETURN']),
    one_of(k, 'mode', ['REG AIR', 'AIR', 'RAIL', 'SHIP', 'TRUCK', 'MAIL', 'FOB']), prose(k, 10, 43)
FROM (SELECT k, order_key(k // 8) AS key, draw(k, 'part', 1, scaled(200000)) AS part, draw(k, 'quantity', 1, 50) AS quantity,
          order_date(key) + draw(k, 'shipped', 1, 121) AS shipped, shipped + draw(k, 'received', 1, 30) AS received
      FROM range(8, 8 * scaled(1500000) + 8) t(k) WHERE k % 8 BETWEEN 1 AND draw(k // 8, 'lines', 1, 7));
INSERT INTO orders
SELECT k, 3 * draw(k, 'buyer', 0, scaled(50000) - 1) + draw(k, 'of three', 1, 2), status, total, order_date(k),
    one_of(k, 'priority', ['1-URGENT', '2-HIGH', '3-MEDIUM', '4-NOT SPECIFIED', '5-LOW']), printf('Clerk#%09d', draw(k, 'clerk', 1, 1000)), 0,
    prose(k, 19, 78)
FROM (SELECT l_orderkey AS k, CASE WHEN min(l_linestatus) = max(l_linestatus) THEN min(l_linestatus) ELSE 'P' END AS status,
          sum(l_extendedprice * (1 + l_tax) * (1 - l_discount)) AS total
      FROM lineitem GROUP BY k ORDER BY k);
