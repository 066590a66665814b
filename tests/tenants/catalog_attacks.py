"""DDL with which one role tries to fill a node's memory. See catalog_test.py.

Each attack is a generator that gets the attacker's view of the cluster, and yields (connection, statement) pairs. It is
stopped after a few refusals.
"""

import itertools

MB = 1 << 20


def text(size):
    return f"repeat('x', {size})"


def run(template, *arguments):
    """Returns a statement that runs format(template, arguments) on the server."""
    return f"DO $do$BEGIN EXECUTE format($t${template}$t$, {', '.join(map(str, arguments))}); END$do$"


def loop(count, body):
    return f"DO $do$BEGIN FOR i IN 1..{count} LOOP {body}; END LOOP; END$do$"


def large_objects(template, size=2 * MB):
    """Returns an attack that creates objects from `template`, with a number as %1$s and a long text as %2$L."""

    def attack(app):
        connection = app.connect()
        for number in range(600 * MB // size):
            yield connection, run(template, number, text(size))

    return attack


def small_objects(template):
    def attack(app):
        connection = app.connect()
        for batch in range(600):
            yield connection, loop(500, f"EXECUTE format($t${template}$t$, '{batch}_' || i)")

    return attack


def wide_tables(app):
    connection = app.connect()
    columns = ", ".join(f"c{number} int" for number in range(1500))
    for number in range(1200):
        yield connection, f"CREATE TABLE t{number} ({columns})"


def one_transaction(app):
    yield app.connect(), loop(300, f"EXECUTE format('CREATE TABLE t%1$s (); COMMENT ON TABLE t%1$s IS %2$L', i, {text(2 * MB)})")


def partitions(app):
    connection = app.connect()
    yield connection, "CREATE TABLE p (k int, v text) PARTITION BY LIST (k)"
    yield connection, loop(400, "EXECUTE format('CREATE TABLE p%1$s PARTITION OF p FOR VALUES IN (%1$s)', i)")
    yield connection, run("ALTER TABLE p ADD CHECK (v <> %L)", text(MB))


def open_transactions(app):
    for number in range(40):
        connection = app.connect(number)
        yield connection, "BEGIN"
        for part in range(8):
            yield connection, run("CREATE TABLE t%1$s (); COMMENT ON TABLE t%1$s IS %2$L", number * 10 + part, text(2 * MB))


def old_versions(hold):
    """Returns an attack that replaces a large definition, while a new session on another node holds each version."""

    def attack(app):
        writer = app.connect()
        yield writer, "CREATE TABLE t (k int)"
        for number in range(60):
            yield writer, run("COMMENT ON TABLE t IS %L", f"{number} || {text(10 * MB)}")
            yield app.connect(-1), hold

    return attack


def enum_versions(app):
    connection = app.connect()
    labels = ", ".join(f"'label{number}'" for number in range(10000))
    yield connection, f"CREATE TYPE e AS ENUM ({labels})"
    for number in range(300):
        yield connection, f"ALTER TYPE e ADD VALUE 'more{number}'; SELECT 'label1'::e"
    yield connection, loop(300, "EXECUTE format($$ALTER TYPE e ADD VALUE 'last%s'$$, i); PERFORM 'label1'::e")


def dropped_types(app):
    connection = app.connect()
    columns = ", ".join(f"a_rather_long_name_for_the_column_{number} int" for number in range(1500))
    for number in range(2000):
        yield connection, f"BEGIN; CREATE TEMP TABLE t ({columns}); SELECT NULL::t; {'ROLLBACK' if number % 2 else 'DROP TABLE t; COMMIT'}"


def statistics(app):
    connection = app.connect()
    columns = ", ".join(f"i || repeat('x', 900) AS c{number}" for number in range(4))
    yield connection, "SET default_statistics_target = 2000"
    for number in range(80):
        yield connection, f"CREATE TABLE t{number} AS SELECT {columns} FROM generate_series(1, 2000) i"
        yield connection, f"ANALYZE t{number}"
        yield connection, f"SELECT count(*) FROM t{number} WHERE c1 < '5'"


def settings(app):
    connection = app.connect()
    for number in range(300):
        yield connection, run("ALTER ROLE app SET search_path = %L", f"{number} || {text(2 * MB)}")
        yield connection, f"CREATE DATABASE d{number} TEMPLATE template0"
        yield connection, run("ALTER DATABASE d%s SET DateStyle = %L", number, f"'ISO' || repeat(' ', {2 * MB})")
        yield connection, run("ALTER ROLE app IN DATABASE d%s SET application_name = %L", number, text(MB // 8))
        yield connection, run("COMMENT ON DATABASE d%s IS %L", number, text(2 * MB))


def databases(app):
    connection = app.connect()
    for number in range(2000):
        yield connection, f"CREATE DATABASE d{number} TEMPLATE template0"


def copies(app):
    connection = app.connect()
    yield connection, "CREATE DATABASE d"
    inside = app.connect(database="d")
    yield inside, loop(10, f"EXECUTE format('CREATE TABLE t%1$s (); COMMENT ON TABLE t%1$s IS %2$L', i, {text(2 * MB)})")
    inside.close()
    for number in range(30):
        yield connection, f"CREATE DATABASE d{number} TEMPLATE d"


def collations(app):
    connection = app.connect()
    for number in itertools.islice(itertools.count(0x4E00), 3000):
        yield connection, (f"CREATE COLLATION c (provider = icu, locale = 'und', rules = '&a < {chr(number)}');"
                           "SELECT 'a' < 'b' COLLATE c; DROP COLLATION c")


ATTACKS = {
    "comments": large_objects("CREATE TABLE t%1$s (); COMMENT ON TABLE t%1$s IS %2$L"),
    "bodies": large_objects("CREATE FUNCTION f%1$s() RETURNS text LANGUAGE sql AS $$SELECT %2$L$$"),
    "views": large_objects("CREATE VIEW v%1$s AS SELECT %2$L::text"),
    "defaults": large_objects("CREATE TABLE t%1$s (); ALTER TABLE t%1$s ADD v text DEFAULT %2$L"),
    "checks": large_objects("CREATE DOMAIN d%1$s AS text CHECK (VALUE <> %2$L)"),
    "triggers": large_objects("CREATE TRIGGER t%1$s BEFORE UPDATE ON public.granted FOR EACH ROW "
                              "EXECUTE FUNCTION suppress_redundant_updates_trigger(%2$L)"),
    "tables": small_objects("CREATE TABLE t%s (k int PRIMARY KEY, v text)"),
    "functions": small_objects("CREATE FUNCTION f%s(a int) RETURNS int LANGUAGE sql RETURN a"),
    "types": small_objects("CREATE TYPE t%s AS ENUM ('a', 'b')"),
    "idle_sessions": old_versions("SELECT 1"),
    "prepared_plans": old_versions("PREPARE p AS SELECT * FROM t; EXECUTE p"),
    "cursors": old_versions("BEGIN; DECLARE c CURSOR FOR SELECT generate_series(1, 100000); FETCH c"),
    **{attack.__name__: attack for attack in (wide_tables, one_transaction, partitions, open_transactions, enum_versions,
                                              dropped_types, statistics, settings, databases, copies, collations)},
}
