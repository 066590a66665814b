"""Tests GraphQL queries, mutations, limits and subscriptions. See docs/api/graphql.md."""

import base64
import json

from api import ApiNode, basic, equal, run_tests

PATH = "/api/v1/graphql"
SCHEMA = """
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TYPE pair AS (x int, y text);
CREATE TABLE author (id int PRIMARY KEY, name varchar(8) NOT NULL UNIQUE, mentor int REFERENCES author, secret text);
CREATE TABLE book (id serial PRIMARY KEY, author_id int REFERENCES author, title text, pages int DEFAULT 7);
INSERT INTO author VALUES (1, 'Ann', NULL, 'a'), (2, 'Bob', 1, 'b');
INSERT INTO book (author_id, title) VALUES (1, 'one'), (2, 'two'), (1, 'three');
ALTER TABLE author ENABLE ROW LEVEL SECURITY;
CREATE POLICY odd ON author USING (id % 2 = 1);
GRANT SELECT (id, name) ON author TO reader;
GRANT SELECT ON book TO reader;
"""


def post(query, client=None, **variables):
    return (client or admin).post(PATH, {"query": query, "variables": variables})


def field(query, client=None, **variables):
    """Returns the value of the last root field."""
    result = post(query, client, **variables).expect(200).json
    assert "errors" not in result, result
    return list(result["data"].values())[-1]


def fails(sqlstate, query, client=None, **variables):
    response = post(query, client, **variables)
    assert 400 <= response.status < 500, (query[:200], response.status, response.body[:500])
    error = response.json["errors"][0]
    assert error["extensions"]["code"] == sqlstate, (query[:200], error)
    return error


def test_language():
    query = """query ($id: Int = 1, $short: Boolean!) { author_by_pk(id: $id) { __typename ...Names
                   book(last: 1) @skip(if: $short) { nodes { id } ... { nodes { title } } } } }
               fragment Names on author { on: name author_by_mentor { id } }"""
    equal(field(query, short=False), {"__typename": "author", "on": "Ann", "author_by_mentor": None,
                                      "book": {"nodes": [{"id": 3, "title": "three"}]}})
    equal(field(query, short=True, id=2), {"__typename": "author", "on": "Bob", "author_by_mentor": {"id": 1}})
    equal(field(query, short=True, id=9.0), None)
    for variables in [{}, {"short": 1}, {"short": True, "id": None}, {"short": True, "id": 2 ** 31}]:
        fails("22023", query, **variables)
    equal(fails("42703", "{ book {\n  nope } }")["locations"], [{"line": 2, "column": 3}])
    for sqlstate, invalid in [
            ("42601", "?"), ("42601", "QUERY { __typename }"), ("42601", "{ book(first: 01) { totalCount } }"),
            ("42601", "{ book }"), ("42601", "query ($a: Int) { __typename }"), ("42601", "{ __typename @nope }"),
            ("42P02", "{ book(first: $a) { totalCount } }"), ("42P19", "{ ...A } fragment A on Query { ...A }"),
            ("42804", "{ ... on book { id } }"), ("42712", "{ book { totalCount } book(first: 1) { totalCount } }"),
            ("22023", r'{ author_by_name(name: "\u0000id") { id } }'), ("22023", "{ book(first: -1) { totalCount } }")]:
        fails(sqlstate, invalid)


def test_cached_plans_follow_variables():
    query = "query ($a: Int, $b: Int!) { book(first: $b, filter: {id: {gt: $a, neq: $b}}) { nodes { id } } }"
    for variables, ids in 2 * [({"a": 0, "b": 1}, [2]), ({"a": 2, "b": 1}, [3]), ({"b": 1}, [2]), ({"b": 2}, [1, 3])]:
        equal([row["id"] for row in field(query, **variables)["nodes"]], ids)
    fails("22023", query, a=None, b=1)


def test_http():
    query = "query A { __typename } mutation B { __typename }"
    equal(admin.get(PATH, query={"query": query, "operationName": "A"}).json, {"data": {"__typename": "Query"}})
    admin.get(PATH, query={"query": query, "operationName": "B"}).expect(405)
    for body in [{"query": query}, [], {"query": 1}, {"query": "subscription { book { kind } }"}]:
        admin.post(PATH, body).expect(400)
    node.client().post(PATH, {"query": query}, headers={"Content-Type": "text/plain"}).expect(415)
    post(query, node.client(None)).expect(401)


def test_types():
    samples = {"bigint": "9007199254740993", "numeric": "1.10", "float4": 0.1, "bool": True, "mood": "glad",
               "text": "'\"\\\n\U0001F600", "char(3)": "a  ", "bit(3)": "101", "bytea": "\\x00ff", "pair": "(1,)",
               "timestamp": "2024-02-29T01:02:03.5", "inet": "10.0.0.1", "interval": "1 day", "mood[]": ["sad"],
               "text[]": ["NULL", None, '"\\,{'], "jsonb": {"a": [2 ** 70, None]}, "json": "s", "jsonb[]": [[1], {}],
               "regclass": "pg_class", "oidvector": "1 2"}
    node.sql(f"CREATE TABLE typed (id serial PRIMARY KEY, {', '.join(f'c{i} {t}' for i, t in enumerate(samples))})")
    row = {f"c{i}": value for i, value in enumerate(samples.values())}
    inserted = field("mutation ($row: typedInsert!) { insert_typed(objects: [$row, {}, $row]) { records { %s } } }"
                     % " ".join(row), row=row)
    equal(inserted["records"], [row, dict.fromkeys(row), row])
    query = """query ($filter: typedFilter, $order: [typedOrderBy!], $after: String) {
                   typed(filter: $filter, orderBy: $order, after: $after) { edges { cursor } nodes { id } } }"""
    for type_name, (name, value) in zip(samples, row.items()):
        equal(field(query, filter={name: {"eq": value, "isNull": False}})["nodes"], [{"id": 1}, {"id": 3}])
        if type_name != "json":
            cursor = field(query, order={name: "ASC"})["edges"][0]["cursor"]
            equal(field(query, order={name: "ASC"}, after=cursor)["nodes"], [{"id": 3}, {"id": 2}])
    for invalid in [cursor, "?", base64.b64encode(b"[" * 9000).decode()]:
        fails("22023", query, after=invalid)
    for condition in [{"hasKey": "a"}, {"contains": {"a": [None]}}, {"matches": "$.a[0] > 1"}]:
        equal(len(field(query, filter={"c15": condition, "c13": {"overlaps": ["sad", "glad"]}})["nodes"]), 2)


def test_types_outside_the_search_path():
    node.sql("CREATE SCHEMA far", *(f"CREATE EXTENSION {name} SCHEMA far" for name in ["citext", "hstore", "ltree"]), """
        CREATE DOMAIN email AS far.citext;
        CREATE DOMAIN couple AS pair;
        CREATE TABLE person (name email PRIMARY KEY, boss far.citext REFERENCES person, h far.hstore, l far.ltree, c couple);
        INSERT INTO person VALUES ('a', 'b', 'k=>1', 'x', '(1,)'), ('B', 'C', 'k=>2', 'x.y', '(2,)'),
                                  ('c', NULL, NULL, NULL, NULL);
        GRANT SELECT ON person TO reader""")
    query = """query ($order: [personOrderBy!], $after: String) {
                   person(orderBy: $order, after: $after) { edges { cursor node { name } } } }"""
    for client in [admin, reader]:
        for order in [{column: direction} for column in ["name", "boss", "h", "l"] for direction in ["ASC", "DESC"]]:
            edges = field(query, client, order=order)["edges"]
            for i in range(3):
                equal(field(query, client, order=order, after=edges[i]["cursor"])["edges"], edges[i + 1:])
    equal(field('{ person_by_pk(name: "A") { person_by_boss { name } } }'), {"person_by_boss": {"name": "B"}})
    equal(field("""{ person(filter: {name: {in: "b", notIn: "A", like: "b%", ilike: "b", regex: "b"}, l: {gt: "x"},
                                     c: {in: "(2,)"}}) { totalCount } }"""), {"totalCount": 1})


def test_pagination_over_repeated_keys():
    node.sql("CREATE TABLE base (id int PRIMARY KEY, n int)", "CREATE TABLE heir () INHERITS (base)",
             "INSERT INTO base VALUES (1, 1)", "INSERT INTO heir VALUES (1, 2)")
    query = "query ($after: String) { base(after: $after) { edges { cursor } nodes { n } } }"
    equal(field(query, after=field(query)["edges"][0]["cursor"])["nodes"], [{"n": 2}])
    node.sql("CREATE TABLE masked (id int NOT NULL UNIQUE, n int)", "INSERT INTO masked VALUES (1, 1), (2, 2)",
             "CREATE POLICY hide ON masked USING (aerolith.mask(id, NULL::int))", "GRANT SELECT ON masked TO reader")
    query = "query ($after: String) { masked(after: $after) { edges { cursor } nodes { id n } } }"
    equal(field(query, reader, after=field(query, reader)["edges"][0]["cursor"])["nodes"], [{"id": None, "n": 2}])


def test_field_errors():
    node.sql("CREATE TABLE odd (id int PRIMARY KEY, a float8 NOT NULL DEFAULT 'NaN', b float8 DEFAULT 'Infinity')",
             "INSERT INTO odd VALUES (1)")
    result = post("{ odd_by_pk(id: 1) { id a } odd { nodes { id b } } }").expect(200).json
    equal(result["data"], {"odd_by_pk": None, "odd": {"nodes": [{"id": 1, "b": None}]}})
    equal([error["path"] for error in result["errors"]], [["odd_by_pk", "a"], ["odd", "nodes", 0, "b"]])
    fails("22000", "mutation { insert_odd(objects: {id: 2}) { records { a } } }")
    equal(node.value("SELECT count(*) FROM odd"), 1)


def test_names_and_schema_changes():
    columns = ", ".join(f"{i} AS c{i}" for i in range(250))
    node.sql(f'CREATE TABLE "Query" AS SELECT 1 AS "a""b", 2 AS a_b, 3 AS "__é", {columns}')
    query = "{ Query { nodes { __typename a_b a_b_2 x__u00e9 %s } } }" % " ".join(f"c{i}" for i in range(250))
    equal(list(field(query)["nodes"][0].values()), ["Query_2", 2, 1, 3, *range(250)])
    node.sql('ALTER TABLE "Query" SET SCHEMA extra')
    fails("42703", query)
    equal(field("{ extra_Query { totalCount } }"), {"totalCount": 1})
    node.sql('DROP TABLE extra."Query"')


def test_privileges():
    equal(field("{ book(first: 2) { nodes { author { name } } } }", reader)["nodes"],
          [{"author": {"name": "Ann"}}, {"author": None}])
    equal(field('{ __type(name: "author") { fields { name } } }', reader)["fields"],
          [{"name": "id"}, {"name": "name"}, {"name": "book"}])
    fails("22023", "{ author(orderBy: {secret: ASC}) { totalCount } }", reader)
    node.sql("CREATE TABLE inbox (note text)", "GRANT INSERT ON inbox TO reader")
    insert = 'mutation { insert_inbox(objects: {note: "x"}) { affectedCount } }'
    equal(field(insert, reader), {"affectedCount": 1})
    node.sql("REVOKE INSERT ON inbox FROM reader")
    fails("42704", insert, reader)


def test_mutations():
    equal(field("""mutation { insert_author(objects: {id: 4, name: "Cy"}) { affectedCount }
                       insert_book(objects: [{author_id: 4}, {pages: null}]) {
                           records { pages author { book { totalCount } } } } }""")["records"],
          [{"pages": 7, "author": {"book": {"totalCount": 1}}}, {"pages": None, "author": None}])
    equal(field('mutation { insert_author(objects: {id: 4, name: "Di"}, upsert: by_pk) { records { name } } }'),
          {"records": [{"name": "Di"}]})
    equal(field("""mutation { update_book(filter: {author: {name: {eq: "Di"}}}, set: {title: "x"}) {
                       affectedCount records { __typename } } }"""),
          {"affectedCount": 1, "records": [{"__typename": "book"}]})
    equal(field("mutation { insert_book(objects: []) { records { id } } }"), {"records": []})
    fails("22001", """mutation { delete_book(filter: {and: []}) { affectedCount }
                          insert_author(objects: {id: 6, name: "much too long"}) { affectedCount } }""")
    delete = "mutation ($id: Int) { delete_book(filter: {id: {gt: $id}}) { affectedCount } }"
    fails("22023", delete)
    equal(field(delete, id=3), {"affectedCount": 2})


def test_functions():
    node.sql("""
        CREATE FUNCTION total(a int, b int = 10, c int = 100) RETURNS bigint IMMUTABLE RETURN a + b + c;
        CREATE FUNCTION spread(VARIADIC int[]) RETURNS SETOF int STABLE LANGUAGE sql AS 'SELECT unnest($1)';
        CREATE FUNCTION shout(book) RETURNS text STABLE RETURN upper($1.title);
        CREATE FUNCTION newest(last int) RETURNS SETOF book STABLE LANGUAGE sql
            AS 'SELECT * FROM book WHERE id <= last ORDER BY id DESC';
        CREATE FUNCTION find(n int) RETURNS book STABLE LANGUAGE sql AS 'SELECT * FROM book WHERE id = n';
        CREATE FUNCTION halves(n int, OUT a int, OUT b int) STABLE LANGUAGE sql AS 'SELECT n / 2, n - n / 2';
        CREATE FUNCTION grow() RETURNS book LANGUAGE sql AS 'UPDATE book SET pages = pages + 1 WHERE id = 1 RETURNING *';
        CREATE FUNCTION touch() RETURNS void LANGUAGE sql AS 'UPDATE book SET pages = pages + 1 WHERE id = 1';
        CREATE VIEW writes AS SELECT id FROM grow()""")
    equal(post("{ total(a: 1, c: 0) spread(arg1: [3, 2, 1], first: 2) find(n: 0) { id } halves(n: 3) { b } }").json,
          {"data": {"total": "11", "spread": [3, 2], "find": None, "halves": {"b": 2}}})
    query = "query ($c: String) { newest(last: 3, first: 2, after: $c) { nodes { shout } pageInfo { endCursor } } }"
    equal(field(query)["nodes"], [{"shout": "THREE"}, {"shout": "TWO"}])
    equal(field(query, c=field(query)["pageInfo"]["endCursor"])["nodes"], [{"shout": "ONE"}])
    fails("25006", "{ writes { nodes { id } } }")
    equal(field("mutation { touch a: grow { __typename } grow { pages shout } }"), {"pages": 10, "shout": "ONE"})


def test_limits():
    def chain(on, body, length):
        links = "".join(f"fragment F{i} on {on} {{ {body.replace('@', f'...F{i + 1}')} }}" for i in range(length))
        return f"{links} fragment F{length} on {on} {{ __typename }}"

    equal(field("{ ...F0 }" + chain("Query", "@ @", 50)), "Query")
    for bomb in ["{ a" * 10000, "{ a(b: " + "[" * 10000, "{" + "a " * 100001 + "}", "{ ...F0 }" + chain("Query", "@", 900),
                 "{ author_by_pk(id: 1) { ...F0 } }" + chain("author", "author_by_mentor { @ }", 10),
                 '{ __type(name: "book") { ...F0 } }' + chain("__Type", "a: ofType { @ } b: ofType { @ }", 28),
                 "{ __schema { types { ...F0 } } }" + chain("__Type", "inputFields { type { @ } }", 19),
                 "{ author(first: 1000) { nodes { book(first: 1000) { nodes { id } } } } }",
                 "{" + "".join(f"a{i}: book {{ totalCount }}" for i in range(201)) + "}"]:
        fails("54001", bomb)
    repeated = "query ($t: String) { book(filter: {or: [%s]}) { totalCount } }" % ("{title: {eq: $t}}" * 200)
    equal(field(repeated, t="one"), {"totalCount": 1})
    fails("54001", repeated, t="x" * 500000)


def connect(*messages):
    socket = node.client(None).websocket(PATH, "graphql-transport-ws")
    for message in messages:
        socket.send(message)
    return socket


INIT = {"type": "connection_init", "payload": {"authorization": basic("reader")}}


def subscribe(query):
    return {"type": "subscribe", "id": "1", "payload": {"query": query}}


def test_socket_protocol():
    watch = subscribe("subscription { book { kind } }")
    for code, messages in [(4401, [watch]), (4429, [INIT, INIT]), (4409, [INIT, watch, watch]), (4400, [{"type": 1}]),
                           (4403, [{"type": "connection_init"}])]:
        socket = connect(*messages)
        while socket.receive():
            pass
        equal(socket.close_code, code)
    socket = connect(INIT, watch, {"type": "complete", "id": "1"}, {"type": "ping"}, subscribe("{ nope }"))
    equal([socket.receive()["type"] for _ in range(3)], ["connection_ack", "pong", "error"])
    socket.send(subscribe("{ subscription: __typename }"))
    equal([socket.receive()["type"] for _ in range(2)], ["next", "complete"])


def test_abandoned_socket_query_is_cancelled():
    node.sql("CREATE FUNCTION endless() RETURNS text STABLE RETURN pg_sleep(1e6)::text")
    running = "SELECT count(*) FROM pg_stat_activity WHERE usename = 'reader' AND wait_event = 'PgSleep'"
    socket = connect(INIT)
    for abandon in [lambda: socket.send({"type": "complete", "id": "1"}), socket.close]:
        socket.send(subscribe("{ endless }"))
        node.wait_for(running, 1)
        abandon()
        node.wait_for(running, 0)
    # The connection still reads messages while its operations wait for a session.
    socket = connect(INIT, *(subscribe("{ endless }") | {"id": str(i)} for i in range(4)))
    node.wait_for(running, 4)
    for message in [subscribe("{ endless }") | {"id": "waits"}, {"type": "ping"}]:
        socket.send(message)
    equal([socket.receive()["type"] for _ in range(2)], ["connection_ack", "pong"])
    socket.close()
    node.wait_for(running, 0)


def test_subscription_resumes_after_a_crash():
    def watch(after):
        socket = connect(INIT, subscribe("""subscription { author(filter: {id: {gt: 10}}, after: %s) {
            kind cursor record { name book { totalCount } } previous { name } } }""" % json.dumps(after)), {"type": "ping"})
        equal(socket.receive()["type"], "connection_ack")
        return socket

    socket = watch(None)
    equal(socket.receive(), {"type": "pong"})
    node.sql("INSERT INTO author VALUES (9, 'filtered'), (12, 'hidden'), (13, 'Eve')",
             "UPDATE author SET name = 'Eva' WHERE id = 13")
    event = socket.receive()["payload"]["data"]["author"]
    equal((event["kind"], event["record"]), ("insert", {"name": "Eve", "book": {"totalCount": 0}}))
    node.kill()
    node.start()
    messages = (message for message in iter(watch(event["cursor"]).receive, None) if message["type"] != "pong")
    event = next(messages)["payload"]["data"]["author"]
    equal((event["kind"], event["record"]["name"], event["previous"]), ("update", "Eva", {"name": "Eve"}))
    node.sql("REVOKE SELECT ON author FROM reader", "DELETE FROM author WHERE id = 13")
    equal(next(messages)["payload"][0]["extensions"]["code"], "42501")


node = ApiNode("--api-max-sessions", 8, schemas="public,extra")
admin, reader = node.client(), node.create_user("reader")
node.sql("CREATE SCHEMA extra", SCHEMA)
run_tests()
