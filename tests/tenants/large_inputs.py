"""Patterns of large values and statements: repetition, near-matches, distinct items and nesting."""

from typing import NamedTuple


class Pattern(NamedTuple):
    """A text of any size. `item` is repeated, with its number in place of `#`. `closer` is repeated after `end`."""

    start: str
    item: str
    end: str = ""
    closer: str = ""
    rest: str = ""

    def text(self, size):
        """Returns a text of about `size` bytes, with at least one item."""
        count = max(size // len((self.item + self.closer).replace("#", "12345").encode()), 1)
        return self.start + repeated(self.item, count) + self.end + repeated(self.closer, count) + self.rest

    def __str__(self):
        parts = [f"{part!r}{'*' * (at % 2)}" for at, part in enumerate(self) if part]
        return " ".join(parts)


def repeated(item, count):
    if "#" not in item:
        return item * count
    return "".join(item.replace("#", str(number)) for number in range(1, count + 1))


def patterns(table):
    """Reads one pattern from each line. `¦` separates its parts."""
    return [Pattern(*line.split("¦")) for line in table.strip("\n").split("\n")]


def near_matches(unit, other):
    """Returns repetitions of `unit` that differ from each other only at an end."""
    return [Pattern("", unit), Pattern("", unit, other), Pattern(other, unit), Pattern("", other, unit)]


def combining_marks(random):
    """Returns a few random combining marks."""
    return "".join(chr(random.randrange(0x300, 0x340)) for _ in range(3))


def text_families(random):
    """Returns lists of texts that nearly match each other. The arguments of one call come from one list."""
    pairs = ["ab", "éè", "01", " a", "字文", ("a ", "b"), ("a,", ","), "Σ.", (combining_marks(random), "a")]
    families = [near_matches(*pair) for pair in pairs]
    wildcards = ["a_", "%a", "%", "%_", ".", "a*", "(a)", "a|", "[a-z]", "\\w", "(a|a)", "a?", "\\\\"]
    families += [[Pattern("", "a"), Pattern("%" * ("_" in unit), unit, "b%"), Pattern("", unit)] for unit in wildcards]
    families += [near_matches(mark, "a") + near_matches("a" + mark, "a") for mark in "<>&\"'\\/.-@:$({["]
    return families


# A type takes the patterns whose smallest text it accepts.
VALUES = patterns("""
¦1
¦0¦1
1¦0
0.¦7
1.¦0¦1
1¦ 
¦a
¦a ¦b
¦w# ¦a
¦# ¦1
\\x¦61
\\x¦61¦62
¦a.¦b
¦w#.¦a
¦*.a.¦b
¦a|¦b
¦a & ¦b
¦w# | ¦a
¦w#:* & ¦a
¦a <-> ¦b
¦!¦a
¦(¦a¦)
¦#&¦1
¦w#:1,2,3,# ¦a:1
a:¦#,¦1
{¦1,¦2}
{¦#,¦0}
{¦a,¦b}
{¦w#,¦a}
{¦NULL,¦1}
{¦{#,1},¦{1,1}}
{¦a¦}
{¦"1",¦"a"}
{¦"[#,#]",¦"[0,0]"}
{¦[#0,#1),¦[0,1)}
[¦0¦1,2)
[¦1,¦2]
[¦#,¦0]
[¦"a",¦"b"]
[¦[#],¦[0]]
[¦{"a":#},¦{}]
¦[¦1¦]
¦{"a":¦1¦}
{¦"w#":1,¦"a":1}
{¦"a":1,¦"a":2}
"¦a¦"
"¦\\n¦"
{"enum":[¦#,¦0]}
{"allOf":[¦{"items":{"minimum":0}},¦{}]}
{"$or":[¦{"a":#},¦{"a":0}]}
{"a":{"$in":[¦#,¦0]}}
¦w#=>1,¦a=>1
$¦.a
$¦[*]
$¦.**
$ ? (¦@ == -# || ¦@ == 0)
$ ? (¦exists($[*] ? (¦@ < 0¦))¦)
$[¦0 to last,¦0]
$¦ + 1
$[*] ? (@ like_regex "¦a*¦b")
(¦(#,0),¦(0,1))
(¦(#,#),(#,-#),¦(0,1))
(¦(0,0),¦(0,1))
(¦#,¦0)
{¦#:1,¦99999999:1}/100000000
1:99999999:¦#,¦99999998
<a>¦<b/>¦</a>
<a>¦<b c="#">#</b>¦</a>
<a>¦<w#/>¦</a>
<a>¦a¦</a>
<a>¦&amp;¦</a>
<a>¦<!--a-->¦</a>
¦<a>¦a¦</a>
<a¦ w#="1"¦/>
<a¦ xmlns:w#="urn:#"¦/>
¦//*|¦/a
/a¦/*/..
//*¦[//*]
/*¦/*/following::*/..
¦1 day ¦1 hour
2000-01-01¦ ¦01:00
¦9¦D9
¦YYYY
¦%s
¦%1$s
¦-----BEGIN PGP MESSAGE-----
""")

# Short arguments that select an algorithm or an option.
OPTIONS = ["", "a", "g", "gi", "NFC", "NFKD", "hex", "base64", "escape", "sha512", "aes", "UTF8", "LATIN1", "english",
           "simple", "english_stem", "default", "UTC", "day", "1", "0", "$", "//*", "{}", "{a}", "a*a[bc]", "(a*)*\\1b",
           "(.*)(.*)(.*)b", "(?<=a*)b", "(0,0)", "2000-01-01 01:00", "10.0.0.1", "pg_class", "t"]
NUMBERS = ["0", "1", "-1", "2", "1000", "32767", "1000000", "2147483647", "-2147483647"]

# These use the table t (a integer PRIMARY KEY, b integer, c text, j jsonb).
STATEMENTS = patterns("""
SELECT ¦#+¦1
SELECT ¦(¦1¦)
SELECT ¦- ¦1
SELECT 1¦::int
SELECT 1 ¦/* ¦¦*/
SELECT ¦'a'\t||¦'a'
SELECT U&'¦\\0061¦'
SELECT $¦a¦$ 1 $¦a¦$
SELECT 1 ¦+-¦1
SELECT ¦a AS w#,¦1 FROM t
SELECT ARRAY[¦b+#,¦0] FROM t
SELECT ROW(¦#,¦0)
SELECT coalesce(¦b+#,¦0) FROM t
SELECT ¦abs(¦b¦)¦ FROM t
SELECT ¦nullif(¦b¦,1)¦ FROM t
SELECT ¦(¦b¦ BETWEEN 1 AND 2)::int¦ FROM t
SELECT ¦(SELECT ¦b¦)¦ FROM t
SELECT ARRAY[¦(SELECT b+#),¦0] FROM t
SELECT ARRAY[¦sum(b+#),¦0] FROM t
SELECT ARRAY[¦count(DISTINCT b+#),¦0] FROM t
SELECT ARRAY[¦sum(b) OVER (ORDER BY b+#),¦0] FROM t
SELECT CASE b ¦WHEN # THEN # ¦END FROM t
SELECT CASE ¦WHEN b=# THEN # ¦END FROM t
SELECT j¦->'a'¦ FROM t
SELECT * FROM t WHERE ¦a=# OR ¦false
SELECT * FROM t WHERE ¦a<># AND ¦true
SELECT * FROM t WHERE ¦a>-# AND ¦true
SELECT * FROM t WHERE ¦(a=# AND b=#) OR ¦false
SELECT * FROM t WHERE ¦(a=# OR b=#) AND ¦true
SELECT * FROM t WHERE ¦a BETWEEN #0 AND #1 OR ¦false
SELECT * FROM t WHERE ¦b+#=a+# AND ¦true
SELECT * FROM t WHERE a IN (¦#,¦0)
SELECT * FROM t WHERE a IN (¦#,¦0) AND a IN (¦-#,¦0)
SELECT * FROM t WHERE a NOT IN (¦b+#,¦0)
SELECT * FROM t WHERE (a,b) IN (¦(#,#),¦(0,0))
SELECT * FROM t WHERE c LIKE ANY (ARRAY[¦'%w#%',¦'a'])
SELECT * FROM t WHERE ¦EXISTS (SELECT FROM t u WHERE u.a=t.b+#) AND ¦true
SELECT * FROM t WHERE ¦a IN (SELECT a FROM t WHERE ¦true¦)
SELECT 1 FROM t ORDER BY ¦b+#,¦a
SELECT 1 FROM t GROUP BY ¦b+#,¦a
SELECT 1 FROM t GROUP BY GROUPING SETS (¦(b+#),¦())
SELECT 1 FROM t GROUP BY ¦CUBE (a,b),¦a
SELECT DISTINCT ON (¦b+#,¦a) 1 FROM t
SELECT 1 FROM t WINDOW ¦w# AS (),¦w AS ()
SELECT 1 FROM ¦t w#,¦t
SELECT 1 FROM t ¦JOIN t w# USING (a) 
SELECT 1 FROM t ¦LEFT JOIN t w# ON w#.a=t.b 
SELECT 1 FROM t ¦FULL JOIN t w# USING (a) 
SELECT 1 FROM t¦, LATERAL (SELECT t.a+#) w#
SELECT * FROM ¦(SELECT a+a AS a FROM ¦t¦) s
¦SELECT # UNION ¦SELECT 0
¦SELECT a FROM t WHERE b=# UNION ALL ¦SELECT 0
WITH ¦w# AS (SELECT #),¦w AS (SELECT) SELECT
¦WITH w AS (¦SELECT 1 a¦) SELECT x.a FROM w x, w y
VALUES ¦(#,'a'),¦(0,'a')
INSERT INTO t VALUES ¦(-#,#),¦(0,0) ON CONFLICT DO NOTHING
UPDATE t SET ¦j['w#']='1',¦b=1
MERGE INTO t USING t u ON t.a=u.a ¦WHEN MATCHED AND u.b=# THEN DELETE 
SELECT * FROM json_to_record('{}') AS (¦w# int,¦a int)
SELECT * FROM JSON_TABLE('{}', '$' COLUMNS (¦w# int,¦a int))
SELECT xmlelement(NAME a, xmlattributes(¦1 AS w#,¦1 AS a))
SELECT concat(¦w#=>1,¦a=>1)
SELECT ARRAY[¦$#,¦1]
¦SELECT #;
¦SAVEPOINT w#;¦ROLLBACK TO w1
INSERT INTO t (¦j['w#'],¦a) VALUES (¦'1',¦0)
CREATE FUNCTION u(¦w# int,¦a int) RETURNS int RETURN 1
CREATE FUNCTION u() RETURNS TABLE (¦w# int,¦a int) LANGUAGE sql AS ''
CREATE FUNCTION u() RETURNS int ¦SET w.w# = 1 ¦RETURN 1
CREATE TYPE u AS (¦w# int,¦a int)
CREATE DOMAIN u AS int¦ CHECK (VALUE>#)
CREATE INDEX ON t (a) INCLUDE (¦b,¦b)
CREATE VIEW u (¦w#,¦a) AS SELECT 1
CREATE TRIGGER u AFTER UPDATE ON t EXECUTE FUNCTION moddatetime(¦w#,¦a)
CREATE POLICY u ON t TO ¦caller,¦caller USING (true)
CREATE SCHEMA ¦CREATE TABLE w# () 
CREATE TEXT SEARCH DICTIONARY u (¦w#=1,¦TEMPLATE=simple)
COPY t (¦w#,¦a) TO STDOUT
EXPLAIN (¦VERBOSE,¦COSTS) SELECT
LOCK ¦t,¦t
ANALYZE ¦t,¦t
PREPARE u (¦int,¦int) AS SELECT; DEALLOCATE u
SELECT FROM t u (¦w#,¦a)
SELECT FROM t JOIN t u USING (¦w#,¦a)
SELECT FROM t FOR UPDATE OF ¦t,¦t
SELECT FROM ROWS FROM (¦abs(#),¦abs(0))
SELECT FROM XMLTABLE('a' PASSING '<a/>' COLUMNS ¦w# int,¦a int)
SELECT FROM XMLTABLE(XMLNAMESPACES(¦'a' AS w#,¦'a' AS a), 'a' PASSING '<a/>' COLUMNS a int)
SELECT json_value('1', '$' PASSING ¦1 AS w#,¦1 AS a)
SELECT json_object(¦'w#':1,¦'a':1 WITH UNIQUE KEYS)
SELECT FROM (SELECT ¦# AS w#,¦1) s NATURAL JOIN (SELECT ¦# AS w#,¦1) u
SELECT ¦w#,¦1 FROM (SELECT ¦# AS w#,¦1) s
SELECT ¦w¦ FROM t
SELECT (¦b+#,¦0) < (¦b-#,¦0) FROM t
SELECT array_agg(a ORDER BY ¦b+#,¦a) FROM t
DO $$DECLARE ¦w# int;¦BEGIN SELECT 1 INTO ¦w#,¦w1; END$$
DO $$BEGIN NULL; EXCEPTION ¦WHEN SQLSTATE '22012' THEN NULL; ¦END$$
DO $$BEGIN IF false THEN NULL; ¦ELSIF #=0 THEN NULL; ¦END IF; END$$
¦SET w.w# = 1;
¦DECLARE w# CURSOR FOR SELECT;
¦LISTEN w#;
SET search_path = ¦w#,¦public; SELECT FROM t
CREATE TABLE u (¦w# int,¦a int)
CREATE TABLE u (a int¦, CHECK (a>#)¦)
CREATE TABLE u (a int¦, UNIQUE (a)¦)
CREATE TABLE u (a int) WITH (¦w#=1,¦a=1)
CREATE TABLE u (a int) PARTITION BY LIST (a); CREATE TABLE p PARTITION OF u FOR VALUES IN (¦#,¦0)
CREATE TYPE u AS ENUM (¦'w#',¦'a')
CREATE VIEW u AS SELECT FROM t WHERE ¦b=# OR ¦false; SELECT pg_get_viewdef('u')
ALTER TABLE t ¦ALTER b SET DEFAULT #,¦ALTER b DROP DEFAULT
GRANT ¦SELECT (a),¦INSERT ON t TO PUBLIC
DROP TABLE IF EXISTS ¦w#,¦w
TRUNCATE ¦t,¦t
EXPLAIN (VERBOSE) SELECT ARRAY[¦(SELECT b+#),¦0] FROM t
DO $$DECLARE ¦w# int := #;¦BEGIN ¦w# := 1;¦END$$
DO $$BEGIN ¦PERFORM #;¦END$$
DO $$¦BEGIN ¦NULL;¦END;¦$$
DO $$BEGIN RAISE DEBUG '¦% ¦'¦,1¦; END$$
SELECT FROM (SELECT '¦a¦' || i FROM generate_series(1, 300) i ORDER BY 1 OFFSET 300) s
SELECT count(DISTINCT '¦a¦' || i COLLATE "und-x-icu") FROM generate_series(1, 300) i
SELECT sum(strpos('¦ab¦', 'a' || i)) FROM generate_series(1, 100000) i
SELECT count(*) FROM generate_series(1, 100000) i WHERE i = ANY ('{¦-#,¦0}'::int[] || 0 * i)
""")

# Calls of our own code that once could not be stopped. Every run tries them.
KNOWN = ["SELECT repeat('a', 3000000) LIKE '%' || repeat('a_', 50000) || 'b%'",
         "SELECT btrim(repeat('é', 1000000), repeat('è', 1000000) || 'é')",
         "SELECT btrim(repeat('a', 3000000)::bytea, (repeat('b', 3000000) || 'a')::bytea)",
         "SELECT translate(repeat('a', 1000000), repeat('b', 1000000), '')",
         "SELECT sum(strpos(repeat('ab', 1000000), 'a' || i)) FROM generate_series(1, 100000) i"]
