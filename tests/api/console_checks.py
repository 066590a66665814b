"""Checks the console over HTTP, for access_test.py. clients/console.mjs drives its pages in a browser."""

import json
import re

from api import PASSWORD, Client, basic, equal, wait_until


class Console:
    """A browser tab that has logged in to a node."""

    def __init__(self, node, user="postgres", **options):
        self.port = node.http_port
        self.ticket = log_in(node, basic(user), **options).expect(200).json["ticket"]

    def post(self, endpoint, body=None, headers=None, **options):
        client = Client(self.port, f"Bearer {self.ticket}")
        return client.post(f"/console/api/{endpoint}", body, query=options, headers=headers)

    def sql(self, text, parameters=None, **options):
        return self.post("sql", {"sql": text} | ({} if parameters is None else {"parameters": parameters}), **options)

    def row(self, text, **options):
        return self.sql(text, **options).expect(200).json["results"][0]["rows"][0]


def log_in(node, authorization, **options):
    return Client(node.http_port, authorization).post("/console/api/login", query=options)


def get(node, path):
    return Client(node.http_port).get(path)


def statements(node):
    """Returns the text and the sample parameters of each statement of the console, by name."""
    text = get(node, "/console/queries.sql").expect(200).body.decode()
    found = re.findall(r"^-- name: (\w+)([^\n]*)\n(.*?);$", text, re.MULTILINE | re.DOTALL)
    equal(len(found), text.count("\n-- name:"))
    return {name: (sql, json.loads(sample or "[]")) for name, sample, sql in found}


def check_files(node):
    """Follows all references from the first page. The scripts and queries.sql must name the same statements."""
    page = get(node, "/").expect(200)
    assert "default-src 'none'; script-src 'self';" in page.headers["Content-Security-Policy"]
    seen, own_scripts, waiting = set(), "", [page.body.decode()]
    while waiting:
        for name in set(re.findall(r'"(?:\./|console/)?([\w.-]+\.(?:js|css|svg))"', waiting.pop())) - seen:
            seen.add(name)
            text = get(node, f"/console/{name}").expect(200).body.decode()
            if re.search(r"^(import|export) ", text, re.MULTILINE):
                own_scripts += text
                waiting.append(text)
    assert {"main.js", "chart.min.js", "codemirror.js"} <= seen, seen
    used = re.findall(r'(?:(?:query|command|ask)\(|queryIn\([\w.]+,|listing\(\s*view,\s*"[^"]+",)\s*"(\w+)"',
                      own_scripts)
    equal(set(used), set(statements(node)))
    get(node, "/console/missing.js").expect(404)
    equal(get(node, "/console/").expect(303).headers["Location"], "/")


def check_login(node):
    node.sql(f"CREATE USER viewer PASSWORD '{PASSWORD}'", "CREATE DATABASE open", "CREATE DATABASE closed",
             "REVOKE CONNECT ON DATABASE closed FROM PUBLIC", "ALTER DATABASE open SET search_path = trap, pg_catalog")
    for database in ["postgres", "missing"]:
        rejected = log_in(node, basic("viewer", "wrong"), database=database).expect(401, "28P01")
        equal(rejected.headers["WWW-Authenticate"], "Bearer")
    log_in(node, None).expect(401)
    log_in(node, "Bearer " + node.value("SELECT aerolith.create_api_token('viewer', 'console')")).expect(401)
    Client(node.http_port, basic("viewer")).post("/console/api/sql", {"sql": "SELECT"}).expect(401)

    tab = Console(node, "viewer")
    equal(tab.row("SELECT user, current_database(), current_setting('search_path')", database="open"),
          ["viewer", "open", "trap, pg_catalog"])
    equal(tab.row("SHOW search_path", database="open", fixed=""), ["pg_catalog"])
    tab.sql("TABLE pg_authid").expect(403, "42501")
    tab.sql("SELECT", database="closed").expect(403, "42501")
    tab.sql("SELECT", database="missing").expect(503, "3D000")
    tab.sql("SELECT", headers={"Sec-Fetch-Site": "same-site"}).expect(403)
    tab.sql("SELECT", headers={"Host": "example.org"}).expect(403)
    elsewhere = Client(node.http_port, f"Bearer {tab.ticket}")
    elsewhere.connection.source_address = ("127.0.0.2", 0)
    elsewhere.post("/console/api/sql", {"sql": "SELECT"}).expect(401, "28P01")

    rules = node.data / "pg_hba.conf"
    original = rules.read_text()
    rules.write_text("host open viewer all reject\n" + original)
    node.sql("SELECT pg_reload_conf()")
    wait_until(lambda: tab.sql("SELECT", database="open").status == 401, "the new rule to apply")
    tab.sql("SELECT").expect(200)
    rules.write_text(original)

    tab.post("logout").expect(204)
    tab.sql("SELECT").expect(401, "28P01")
    tab = Console(node, "viewer")
    for password in ["changed", PASSWORD]:
        node.sql(f"ALTER ROLE viewer PASSWORD '{password}'")
        tab.sql("SELECT").expect(401, "28P01")


def check_statements(node):
    """Runs every statement as a superuser and as an ordinary role.

    The samples name a node that does not exist, and the cluster does not use join tokens.
    """
    node.sql(f"CREATE USER ordinary PASSWORD '{PASSWORD}'")
    changes = {"drain_node", "resume_node", "remove_node"}
    for user, expected in [("postgres", dict.fromkeys(changes, "22023") | {"join_token": "55000"}),
                           ("ordinary", dict.fromkeys(changes | {"metric_history", "join_token"}, "42501"))]:
        tab = Console(node, user)
        responses = {name: tab.sql(*statement, fixed="") for name, statement in statements(node).items()}
        failures = {name: response.json for name, response in responses.items() if response.status != 200}
        assert {name: failure["code"] for name, failure in failures.items()} == expected, failures


def check_outage(cluster):
    """Ends all nodes but the first, which a superuser can still examine."""
    node, *others = cluster.nodes
    for other in others:
        other.kill()
    wait_until(lambda: b"leader" in get(node, "/ready").body, "the node to lose its leader")
    equal(Console(node, local="").row(statements(node)["status"][0], local="", fixed="")[4], "2, 3")
