#!/usr/bin/env python3
"""Tests the REST conventions that rest_generated_test.py does not generate."""

import re
import urllib.parse
from pathlib import Path

from api import ApiNode, equal, run_tests

ROWS = "return=representation"
OBJECT = "application/vnd.pgrst.object+json"


class Rest:
    """Sends requests such as "GET books?id=eq.1". Keyword arguments are headers."""

    def __init__(self, client):
        self.client = client

    def __call__(self, line, json=None, body=None, **headers):
        method, _, path = line.partition(" ")
        return self.client.request(method, "/api/v1/rest/" + urllib.parse.quote(path, "/?&=(),"), json, body=body,
                                   headers={name.replace("_", "-").title(): value for name, value in headers.items()})


def test_path_of_supabase(node, rest):
    response = rest.client.get("/rest/v1/books?select=id&order=id").expect(200)
    equal(response.body, rest("GET books?select=id&order=id").body)
    assert response.body.endswith(b"]\n")


def test_bad_requests(node, rest):
    doubling = "&".join("mentor." * n + "or=(mentor.is.null,mentor.is.null)" for n in range(20))
    for line, status, code in [
            ("GET nothing", 404, "PGRST205"), ("GET pg_class", 404, "PGRST205"), ("GET books/1", 404, "PGRST125"),
            ("GET books?id=1", 400, "PGRST100"), ("GET books?or=(id.eq.1", 400, "PGRST100"),
            ("GET books?order=id.up", 400, "PGRST100"), ("GET books?limit=x", 400, "PGRST100"),
            ("GET books?limit=-1", 416, "PGRST103"), ("GET books?id=eq.x", 400, "22P02"),
            ("GET books?select=to_json", 400, "42703"), ('GET books?select=id::"int) --"', 400, "42704"),
            *((f"GET books?select={item}", 400, "42704") for item in (
                "id::regclass", "id::REGROLE", "id::_regtype", "id::aclitem", "id::pg_authid", "id.max()::regproc",
                "shops(id::regnamespace)")),
            ("GET books?covers.id=eq.1", 400, "PGRST108"), ("GET covers?select=shops(*)", 400, "PGRST200"),
            ("GET books?select=authors(id)", 300, "PGRST201"),
            ("GET books?select=shops(*)&shops=eq.1", 400, "PGRST120"),
            ("GET books?select=shops(*)&order=shops(id)", 400, "PGRST118"),
            ("GET books?select=...shops(count())", 400, "PGRST127"), ("GET authors", 403, "42501"),
            ("GET books?select=editor(pin)", 403, "42501"), ("GET authors?select=id&pin=eq.1", 403, "42501"),
            ("DELETE books", 403, "42501"), ("POST books", 400, "PGRST102"), ("TRACE books", 405, "PGRST117"),
            ("GET rpc/version", 404, "PGRST202"), ("PATCH rpc/books_after", 405, "PGRST101"),
            ("GET books?or=" + "(or" * 500, 400, "54001"), ("GET books?select=" + "a(" * 500, 400, "54001"),
            (f"GET authors?select={'mentor(' * 20}id{')' * 20}&{doubling}", 400, "54001")]:
        response = rest(line)
        equal((line, response.status, response.json["code"]), (line, status, code))
    error = rest("GET books?select=id,,title").json
    equal((error["sqlstate"], error["position"]), ("42601", 4))
    equal([way["cardinality"] for way in rest("GET books?select=authors(id)").json["details"]], ["many-to-one"] * 2)
    rest("GET books", accept="text/xml").expect(406, "PGRST107")
    rest("GET books", prefer="handling=strict, colour=red").expect(400, "PGRST122")


def test_ranges(node, rest):
    for line, headers, status, expected in [
            ("GET shops", {}, 200, "0-5/*"), ("GET shops?id=in.()", {"prefer": "count=exact"}, 200, "*/0"),
            ("GET shops", {"range": "1-2", "prefer": "count=exact"}, 206, "1-2/6"),
            ("GET shops?limit=4", {"range": "2-"}, 200, "2-3/*"),
            ("HEAD books", {"prefer": "count=exact"}, 200, "0-26/27"),
            ("HEAD shops?limit=0", {"prefer": "count=estimated"}, 206, "*/6"),
            (f"GET shops?offset=1&limit={2**63 - 1}&order=number", {"range": f"0-{2**63 - 1}"}, 200, "1-5/*")]:
        equal(rest(line, **headers).expect(status).headers["Content-Range"], expected)
    node.sql("ANALYZE shops")
    equal(rest("GET shops?limit=1&id=gt.0", prefer="count=planned").expect(206).headers["Content-Range"][:4], "0-0/")
    rest("GET shops", range="3-1").expect(416, "PGRST103")


def test_geojson(node, rest):
    node.sql("CREATE EXTENSION postgis", "CREATE TABLE stops (id int PRIMARY KEY, place geography, area geometry)",
             "GRANT ALL ON stops TO PUBLIC")
    point = {"type": "Point", "coordinates": [7, 46]}
    rest("POST stops", {"id": 1, "place": "POINT(7 46)", "area": point}).expect(201)
    equal(rest("GET stops?select=area").json[0]["area"]["coordinates"], [7, 46])
    equal(rest("GET stops?select=id,place", accept="application/geo+json").json,
          {"type": "FeatureCollection", "features": [{"type": "Feature", "geometry": point, "properties": {"id": 1}}]})
    equal(rest("GET stops?id=eq.2", accept="application/geo+json").json["features"], [])
    rest("GET stops?select=id", accept="application/geo+json").expect(400, "22023")
    node.sql("DROP EXTENSION postgis CASCADE", "DROP TABLE stops")


def test_representations(node, rest):
    equal(rest("GET authors?select=id,mentor&id=eq.1", accept=OBJECT + ";nulls=stripped").json, {"id": 1})
    equal(rest("GET shops", accept=OBJECT).expect(406, "PGRST116").json["details"], "The result contains 6 rows")
    equal(rest('GET authors?select="a,b":mentor,name&id=in.(2,3)&order=id', accept="*/*;q=0.1, text/csv").body.decode(),
          '"a,b",name\n,"a,b"\n1,"x""y\\z"')
    equal(rest("GET books?select=r:id,e:covers(e:id),meta->list->0,shops()&id=eq.1").json,
          [{"r": 1, "e": {"e": 1}, "list": 1}])
    equal(rest("GET authors?select=books!author(count)&id=eq.7").json, [{"books": [{"count": 3}]}])
    equal(rest("GET books?select=count(),editor(id)&editor=eq.1").json, [{"count": 8, "editor": {"id": 1}}])
    equal(rest("GET books?select=...editor(active,id.sum())&editor=lt.3&order=sum").json,
          [{"active": False, "sum": 8}, {"active": None, "sum": 16}])
    equal(rest("GET books?select=count(),...editor(id)&editor=lt.3&order=editor(id).desc").json,
          [{"count": 8, "id": 2}, {"count": 8, "id": 1}])
    equal(rest("GET books?select=e:editor(id)&e.id=eq.2&order=id&limit=2").json, [{"e": None}, {"e": {"id": 2}}])
    equal(rest("OPTIONS books").headers["Allow"], "OPTIONS,GET,HEAD,PATCH")


def test_masked_key(node, rest):
    node.sql("CREATE TABLE badges (id int NOT NULL UNIQUE)", "INSERT INTO badges VALUES (11), (12)",
             "CREATE POLICY hide ON badges USING (aerolith.mask(id, id / 10))", "GRANT ALL ON badges TO reader")
    equal(rest("GET badges").json, [{"id": 1}, {"id": 1}])
    equal(rest("GET badges?id=eq.11").json, [])
    rest("DELETE badges?order=id&limit=1").expect(400, "PGRST109")
    node.sql("DROP TABLE badges")


def test_inserts(node, rest):
    node.sql("CREATE TYPE pair AS (x int, y text)",
             """CREATE TABLE notes (id int GENERATED BY DEFAULT AS IDENTITY (START 100) PRIMARY KEY,
                code varchar(3) UNIQUE,
                rank int DEFAULT 7, doc jsonb, tags genre[], pair pair, book int REFERENCES books)""",
             "CREATE TABLE inbox (line text)", "GRANT ALL ON notes TO reader", "GRANT INSERT ON inbox TO reader")
    equal(rest("POST notes", {}, prefer="return=headers-only").expect(201).headers["Location"],
          "/api/v1/rest/notes?id=eq.100")
    row = {"doc": "text", "tags": ["crime", None], "pair": {"x": 1, "y": "a,b"}, "rank": None}
    for rows in ([], [row], [row, row]):
        equal(rest("POST notes?select=doc,tags,pair,rank", rows, prefer=ROWS).expect(201).json, rows)
    equal(rest("POST notes?select=books(id)", [{"book": 1}, {"book": 8}], prefer=ROWS).json,
          [{"books": {"id": 1}}, {"books": None}])
    for missing, rank in (("null", None), ("default", 7)):
        equal(rest("POST notes?columns=rank&select=rank", [{"rank": 1, "x": 1}, {}],
                   prefer=f"{ROWS},missing={missing}").json,
              [{"rank": 1}, {"rank": rank}])
    equal(rest("POST notes?select=code,doc", body='code,doc\r\n"a""\n",[1]\r\nNULL,2\r\n', content_type="text/csv",
               prefer=ROWS).json,
          [{"code": 'a"\n', "doc": [1]}, {"code": None, "doc": 2}])
    rest("POST inbox", body="line=a+%C3%A9", content_type="application/x-www-form-urlencoded").expect(201)
    rest("POST inbox", {"line": "b"}, prefer=ROWS).expect(403, "42501")
    equal(node.sql("TABLE inbox"), [("a é",)])
    equal(rest("POST inbox", [{"line": "x"}] * 5000, prefer="count=exact").headers["Content-Range"], "*/5000")
    equal(rest("POST inbox", body="," * 1_000_000, content_type="text/csv").json["code"], "54000")
    assert "Preference-Applied" not in rest("POST inbox", {}, prefer="resolution=merge-duplicates").expect(201).headers
    rest("DELETE notes").expect(204)
    for rows, status, code in [([{"id": 1}, {"id": 1}], 409, "23505"), ([{"id": 1}, {}], 400, "PGRST102"),
                               ([1], 400, "PGRST102"),
                               ({"x": 1}, 400, "PGRST204"), ({"code": "long"}, 400, "22001"),
                               ([{"code": "a"}, {"code": "long"}], 400, "22001")]:
        rest("POST notes", rows).expect(status, code)
    rest("POST notes", [{}, {}], accept=OBJECT).expect(406, "PGRST116")
    equal(rest("GET notes").json, [])


def test_changes(node, rest):
    merge, rows = "resolution=merge-duplicates", [{"id": n, "code": str(n)} for n in (1, 2, 3)]
    rest("POST notes", rows[:2], prefer=merge).expect(201)
    rest("POST notes", rows, prefer=merge).expect(201)
    rest("POST notes", rows, prefer=merge).expect(200)
    equal(rest("POST notes?on_conflict=code&select=id", {"code": "2", "rank": 0}, prefer=f"{merge},{ROWS}").json,
          [{"id": 2}])
    equal(rest("POST notes", rows, prefer=f"resolution=ignore-duplicates,{ROWS}").json, [])
    for prefer, status in ((ROWS, 201), (ROWS, 200), ("", 204)):
        rest("PUT notes?id=eq.4", {"id": 4}, prefer=prefer).expect(status)
    rest("PUT notes?id=eq.4", {"id": 5}).expect(400, "PGRST115")
    rest("PUT notes?id=gt.4", {"id": 5}).expect(405, "PGRST105")
    equal(rest("PATCH notes?or=(rank.eq.0)&select=id", {"rank": 1, "book": 1}, prefer=ROWS).json, [{"id": 2}])
    equal(rest("PATCH notes", {}, prefer=ROWS).json, [])
    rest("DELETE notes", prefer="handling=strict,max-affected=3").expect(400, "PGRST124")
    rest("DELETE notes", prefer="tx=rollback").expect(400, "PGRST122")
    rest("DELETE notes?select=id,books!inner()").expect(400, "PGRST127")
    equal(rest("DELETE notes?select=id,books()&books=not.is.null", prefer=ROWS).json, [{"id": 2}])
    equal(rest("DELETE notes?select=id&order=id.desc&limit=1", prefer=ROWS).json, [{"id": 4}])
    node.sql("CREATE VIEW ranks AS SELECT id AS note, rank FROM notes", "GRANT ALL ON ranks TO reader")
    rest("POST ranks", {"note": 1, "rank": 9}, prefer=merge).expect(200)
    equal(node.sql("SELECT id, rank FROM notes ORDER BY 1"), [(1, 9), (3, 7)])


def test_select_does_not_choose_changed_rows(node, rest):
    node.sql("CREATE TABLE loans (id int PRIMARY KEY, book int REFERENCES books, days int)",
             "INSERT INTO loans VALUES (1, NULL), (2, NULL), (3, 8)", "GRANT ALL ON loans TO reader")
    equal(rest("PATCH loans?id=eq.1&select=books!inner(id)", {"book": 1}, prefer=ROWS).json, [{"books": {"id": 1}}])
    equal(rest("PATCH loans?id=gt.0&select=id,books!inner()", {"days": 5}, prefer=ROWS).json, [{"id": 1}])
    rest("DELETE loans?id=gt.0&select=id,books!inner()", prefer=ROWS, accept=OBJECT).expect(406, "PGRST116")
    rest("DELETE loans?book=is.null&select=book(id)").expect(204)  # A policy hides book 8.
    equal(node.sql("TABLE loans ORDER BY 1"), [(1, 1, 5), (3, 8, 5)])
    node.sql("CREATE TABLE old_loans () INHERITS (loans)", "INSERT INTO old_loans VALUES (1)")
    rest("DELETE loans?limit=1").expect(400, "PGRST109")
    equal(node.value("SELECT count(*) FROM loans"), 3)


def define(node, functions):
    node.sql(*(f"CREATE FUNCTION {head} LANGUAGE sql AS $${body}$$" for head, body in functions.items()))


def test_functions(node, rest):
    node.sql('CREATE DOMAIN "image/png" AS bytea', "TRUNCATE inbox")
    define(node, {
        "plus(a int, b int DEFAULT 1) RETURNS int IMMUTABLE": "SELECT a + b",
        "plus(t text) RETURNS text": "SELECT t || '+'",
        "same(a int) RETURNS int": "SELECT 1", "same(a text) RETURNS int": "SELECT 2",
        "items(VARIADIC v int[]) RETURNS SETOF int": "SELECT unnest(v)", "echo(jsonb) RETURNS jsonb": "SELECT $1",
        'echo(bytea) RETURNS "image/png"': "SELECT $1", "swap(p pair, OUT y text, OUT x int)": "SELECT p.y, p.x",
        "numbers() RETURNS TABLE (n int)": "VALUES (1), (2)", "anonymous() RETURNS record": "SELECT 1 AS a",
        "note(line text) RETURNS void": "INSERT INTO inbox VALUES (line)",
        "epoch() RETURNS timestamptz": "SELECT to_timestamp(0)"})
    for line, json, expected in [
            ("GET rpc/plus?a=2", None, 3), ("POST rpc/plus", {"b": 5, "a": 2}, 7), ("POST rpc/plus", {"a": None}, None),
            ("GET rpc/plus?t=a.b", None, "a.b+"), ("GET rpc/items?v=1&v=2", None, [1, 2]),
            ("POST rpc/items", {"v": [3, None]}, [3, None]), ("POST rpc/echo", [1, {"a": 2}], [1, {"a": 2}]),
            ("POST rpc/swap", {"p": {"x": 1, "y": "b"}}, {"y": "b", "x": 1}),
            ("POST rpc/numbers?n=gt.1", None, [{"n": 2}]),
            ("GET rpc/books_after?low=28&id=lt.30&select=id", None, [{"id": 29}])]:
        equal(rest(line, json).json, expected)
    equal(list(rest("GET rpc/anonymous").expect(200).json.values()), [1])
    equal(rest("POST rpc/echo", body=b"\0\xff", content_type="application/octet-stream", accept="image/png").body,
          b"\0\xff")
    rest("GET rpc/same?a=1").expect(300, "PGRST203")
    rest("GET rpc/plus?b=1").expect(404, "PGRST202")
    rest("GET rpc/note?line=a").expect(405, "25006")
    rest("POST rpc/note", {"line": "b"}).expect(204)
    rest("POST rpc/note?limit=0", {"line": "c"}).expect(204)
    node.sql("REVOKE ALL ON FUNCTION note FROM PUBLIC")
    rest("POST rpc/note", {"line": "d"}).expect(403, "42501")
    equal(node.sql("TABLE inbox ORDER BY 1"), [("b",), ("c",)])
    equal(rest("GET rpc/epoch", prefer="timezone=Asia/Tokyo").json, "1970-01-01T09:00:00+09:00")
    equal(rest("GET rpc/epoch", prefer="timezone=Nowhere").json, rest("GET rpc/epoch").json)


def test_unusual_calls(node, rest):
    define(node, {"joined(a int, b int = 2, VARIADIC c int[] = '{3}') RETURNS text": "SELECT concat(a, b, c)",
                  "best(shops) RETURNS SETOF books ROWS 1 STABLE": "TABLE books ORDER BY id"})
    for arguments, expected in (("a=1", "12{3}"), ("b=5&a=1", "15{3}"), ("c=7&b=5&a=1", "15{7}")):
        equal(rest("GET rpc/joined?" + arguments).json, expected)
    rest("GET rpc/joined?a=1&c=7").expect(400, "PGRST127")
    equal(rest("GET rpc/plus?t=Lt. Dan").json, "Lt. Dan+")
    equal(rest("GET shops?id=eq.1&select=best(id)").json, [{"best": {"id": 1}}])
    for result in ("void", "int"):
        node.sql(f"CREATE FUNCTION deny_{result}() RETURNS {result} STABLE LANGUAGE plpgsql"
                 " AS $$BEGIN RAISE SQLSTATE 'PT402'; END$$")
        for method in ("POST", "GET", "HEAD"):
            rest(f"{method} rpc/deny_{result}").expect(402)


def test_custom_representations(node, rest):
    node.sql("CREATE DOMAIN ticket AS int", 'CREATE DOMAIN "text/html" AS text',
             "CREATE TABLE seats (id ticket PRIMARY KEY)", "GRANT ALL ON seats TO reader")
    define(node, {"encoded(ticket) RETURNS json": "SELECT to_json('T' || $1)",
                  "decoded(text) RETURNS ticket": "SELECT substr($1, 2)::int",
                  "decoded(json) RETURNS ticket": "SELECT decoded($1 #>> '{}')",
                  'shop_item("text/html", shops) RETURNS "text/html"': "SELECT concat($1, '<li>', $2.id)",
                  'any_item("text/html", anyelement) RETURNS "text/html"': "SELECT concat($1, $2)"})
    node.sql("CREATE CAST (ticket AS json) WITH FUNCTION encoded(ticket) AS IMPLICIT",
             "CREATE CAST (text AS ticket) WITH FUNCTION decoded(text) AS IMPLICIT",
             "CREATE CAST (json AS ticket) WITH FUNCTION decoded(json) AS IMPLICIT",
             'CREATE AGGREGATE shop_list(shops) (SFUNC = shop_item, STYPE = "text/html")',
             'CREATE AGGREGATE any_list(anyelement) (SFUNC = any_item, STYPE = "text/html")')
    rows = [{"id": "T2"}, {"id": "T10"}]
    equal(rest("POST seats", rows, prefer=ROWS).json, rows)
    equal(rest("POST seats", {"id": "T3"}, prefer="return=headers-only").headers["Location"][-5:], "eq.T3")
    rest("PUT seats?id=eq.T4", {"id": "T4"}).expect(204)
    equal(rest("GET seats?select=id&id=not.in.(T3,T4)&id=gt.T1&order=id").json, rows)
    for select, body in (("*", b"<li>6<li>5"), ("id,region", b"(6,0)(5,1)")):
        response = rest(f"GET shops?select={select}&order=id.desc&limit=2", accept="text/html", prefer="count=exact")
        equal((response.body, response.headers["Content-Range"]), (body, "0-1/6"))
    assert "Accept" in response.headers["Vary"]
    node.sql('CREATE DOMAIN "*/*" AS text')
    define(node, {'pages() RETURNS SETOF "*/*"': "VALUES ('a'), ('b')"})
    rest("GET rpc/pages", accept=OBJECT).expect(406, "PGRST116")


def test_request_and_response_settings(node, rest):
    define(node, {"setting(name text) RETURNS json": "SELECT current_setting(name)::json",
                  "put(name text, value text) RETURNS text": "SELECT set_config(name, value, true)",
                  "pid() RETURNS int": "SELECT pg_backend_pid()"})
    node.sql("""CREATE FUNCTION refuse() RETURNS void LANGUAGE plpgsql AS $$BEGIN RAISE SQLSTATE 'PGRST'
                USING MESSAGE = '{"code": "X1", "message": "no"}',
                   DETAIL = '{"status": 402, "headers": {"A": "b"}}'; END$$""")
    headers = rest("GET rpc/setting?name=request.headers", x_tenant="7").json
    equal((headers["x-tenant"], "authorization" in headers), ("7", False))
    equal(rest("GET rpc/setting?name=request.cookies", cookie="a=1; b=2").json, {"a": "1", "b": "2"})
    rest("GET rpc/put?name=response.status&value=418").expect(418)
    equal(rest('GET rpc/put?name=response.headers&value=[{"A":"b"}]').expect(200).headers["A"], "b")
    rest('GET rpc/put?name=response.headers&value=[{"Content-Length":"1"}]').expect(500, "PGRST111")
    equal(rest("POST rpc/refuse").expect(402, "X1").headers["A"], "b")
    assert len({rest("GET rpc/pid").json for _ in range(8)}) < 8, "the settings must not prevent the reuse of sessions"


def test_configuration(node, rest):
    plan = "application/vnd.pgrst.plan+json; options=analyze"
    rest("GET shops", accept=plan).expect(406, "PGRST107")
    node.sql(*(f"ALTER ROLE reader SET pgrst.db_{setting}" for setting in
               ("max_rows = 2", "plan_enabled = on", "aggregates_enabled = off", "tx_end = 'commit-allow-override'")))
    equal(rest("GET shops", prefer="count=exact").headers["Content-Range"], "0-1/6")
    equal(rest("GET shops?id=gt.1", accept=plan).json[0]["Plan"]["Actual Rows"], 2)
    rest("DELETE notes", accept=plan, prefer="handling=strict,max-affected=0").expect(400, "PGRST122")
    rest("GET shops?select=count()").expect(400, "PGRST123")
    equal(len(rest("DELETE notes", prefer=f"tx=rollback,{ROWS}").expect(200).json),
          node.value("SELECT count(*) FROM notes"))
    node.sql("ALTER ROLE reader SET pgrst.db_pre_request = 'public.refuse'")
    rest("GET shops").expect(402)
    node.sql("ALTER ROLE reader RESET ALL")


def test_profiles(node, rest):
    node.sql("CREATE SCHEMA v2", "CREATE SCHEMA hidden", "CREATE TABLE hidden.a (id int PRIMARY KEY)",
             "CREATE TABLE hidden.b (a int REFERENCES hidden.a)", "CREATE VIEW v2.parents AS TABLE hidden.a",
             "CREATE VIEW v2.children AS TABLE hidden.b", "GRANT USAGE ON SCHEMA v2, hidden TO reader",
             "GRANT ALL ON ALL TABLES IN SCHEMA v2, hidden TO reader",
             "CREATE FUNCTION v2.home() RETURNS name RETURN current_schema()")
    rest("POST parents", {"id": 1}, content_profile="v2").expect(201)
    equal(rest("POST children?select=parents(*)", {"a": 1}, content_profile="v2", prefer=ROWS).json,
          [{"parents": {"id": 1}}])
    equal(rest("GET rpc/home", accept_profile="v2").json, "v2")
    rest("GET children?select=a!b_a_fkey(*)", accept_profile="v2").expect(400, "PGRST200")
    rest("GET a", accept_profile="hidden").expect(406, "PGRST106")
    rest("GET parents").expect(404, "PGRST205")


def test_openapi(node, rest):
    node.sql("COMMENT ON COLUMN authors.name IS 'Pen name'", "REVOKE ALL ON covers FROM reader")
    response = rest.client.get("/api/v1/openapi.json").expect(200)
    equal(rest("GET").body, response.body)
    paths, components = response.json["paths"], response.json["components"]
    for section, name in set(re.findall(r'"#/components/(\w+)/(.*?)"', response.body.decode())):
        assert name in components[section], name
    for name, methods in {"books": "get patch", "inbox": "post", "ranks": "get post put patch delete", "covers": "",
                          "rpc/plus": "post get", "rpc/note": "", "rpc/shout": ""}.items():
        equal(list(paths.get("/api/v1/rest/" + name, [])), methods.split())
    columns = components["schemas"]["authors"]["properties"]
    equal((list(columns), columns["name"]["description"]), (["id", "name", "mentor", "active"], "Pen name"))


def test_schema_changes_and_restart(node, rest):
    node.sql("ALTER TABLE books RENAME author TO written_by", "ALTER TABLE authors RENAME TO people",
             "ALTER TABLE people DROP pin, DROP name, DROP active", "ALTER VIEW offers RENAME writer TO who",
             "CREATE VIEW one AS SELECT 1 x", "CREATE VIEW two AS TABLE one", "CREATE OR REPLACE VIEW one AS TABLE two")
    line, expected = "GET offers?id=eq.1&select=people!who(*)", [{"people": {"id": 7, "mentor": 2}}]
    equal(rest(line).json, expected)
    node.kill()
    node.start()
    equal(Rest(node.client("reader"))(line).json, expected)


def main():
    node = ApiNode(schemas="public,v2")
    node.sql((Path(__file__).parent / "rest_schema.sql").read_text())
    run_tests(node, Rest(node.client("reader")))


main()
