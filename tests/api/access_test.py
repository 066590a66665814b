"""Tests the authentication methods, the limits of roles, the isolation of pooled sessions, and the console."""

import http.server
import socketserver
import threading
import time

from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

import console_checks
import sql_protocol_checks
from api import BINARY, PASSWORD, WORK, ApiCluster, Client, ConsoleNode, equal, free_port, run, run_tests, wait_until
from issuer import ISSUER, SECRET, encode, jwt, published_keys
from probe import PATH, SCHEMA, probe, value
from servers import Database


class Directory(socketserver.BaseRequestHandler):
    def handle(self):
        """Answers an LDAP simple bind with success or invalidCredentials (RFC 4511)."""
        result = 0 if self.request.recv(1000).endswith(b"from-ldap") else 49
        self.request.sendall(bytes.fromhex(f"300c 020101 6107 0a01{result:02x} 0400 0400"))


def create_token(node, role, name="t", expires="infinity"):
    return node.value(f"SELECT aerolith.create_api_token('{role}', '{name}', '{expires}')")


def test_role_changes_apply_to_the_next_request(node):
    changes = ["ALTER ROLE {} PASSWORD 'other'", "ALTER ROLE {} NOLOGIN", "ALTER ROLE {} VALID UNTIL '2001-01-01'",
               "ALTER ROLE {} VALID UNTIL '-infinity'", "DROP ROLE {0}; CREATE USER {0}", "ALTER ROLE {} RENAME TO x"]
    for number, change in enumerate(changes):
        role = f"changed{number}"
        password, token = node.create_user(role), node.client(token=create_token(node, role))
        equal([value(password), value(token)], [role, role])
        node.sql(change.format(role))
        probe(password).expect(401)
        probe(token).expect(200 if "PASSWORD" in change or "RENAME" in change else 401)
    client = node.create_user("configured")
    value(client)
    node.sql("ALTER ROLE configured SET statement_timeout = '1h'", "ALTER ROLE configured VALID UNTIL 'infinity'")
    equal(value(client, "current_setting('statement_timeout')"), "1h")
    node.sql("REVOKE CONNECT ON DATABASE postgres FROM PUBLIC")
    probe(client).expect(403, "42501")
    node.sql("GRANT CONNECT ON DATABASE postgres TO PUBLIC")


def test_bad_credentials_are_not_anonymous(node):
    equal(value(node.client(None)), "guest")
    probe(node.client(None), "1 FROM pg_authid").expect(401, "42501")
    for user, password in [("postgres", "wrong"), ("missing", PASSWORD), ("guest", "")]:
        probe(node.client(user, password)).expect(401, "28P01")
    for header in ["Basic", "Basic !", "Basic /zo=", "Bearer", "Bearer aero_0", "Bearer ..", "Digest x"]:
        probe(Client(node.api_port, header)).expect(401, "28000")


def test_throttling_and_audit(node):
    client = node.create_user("guessed")
    node.sql("ALTER ROLE guessed SET pgaudit.log = 'login, role'")
    token = value(client, "aerolith.create_api_token('guessed', 't')")
    for attempt in range(10):
        probe(node.client("guessed", attempt)).expect(401, "28P01")
    equal(probe(client).expect(401).json, probe(node.client("guessed", "wrong")).json)
    value(node.client(token=token))
    commands = node.value("SELECT array_agg(command) FROM aerolith.audit_log")
    assert {"LOGIN", "LOGIN FAILED", "CREATE API TOKEN"} <= set(commands), commands


def test_pg_hba(node):
    file = node.data / "pg_hba.conf"
    clients = [node.create_user("barred"), node.client(token=create_token(node, "barred"))]
    node.create_user("trusted")
    equal([value(client) for client in clients], ["barred"] * 2)
    file.write_text("hostnossl all barred all reject\nhost all trusted all trust\n" + file.read_text())
    node.sql("SELECT pg_reload_conf()")
    wait_until(lambda: all(probe(client).status == 401 for client in clients))
    probe(node.client("trusted", "wrong")).expect(401)


def test_ldap(node):
    port, file, local = free_port(), node.data / "pg_hba.conf", node.create_user("listed")
    threading.Thread(target=http.server.HTTPServer(("127.0.0.1", port), Directory).serve_forever, daemon=True).start()
    value(local)
    rule = f'host all listed all ldap ldapserver=127.0.0.1 ldapport={port} ldapprefix="cn="\n'
    file.write_text(rule + file.read_text())
    node.sql("SELECT pg_reload_conf()")
    wait_until(lambda: probe(local).status == 401)
    equal(value(node.client("listed", "from-ldap"), "system_user"), "ldap:listed")


def test_tokens(node):
    node.create_user("app")
    token = node.value("SET ROLE app", "SELECT aerolith.create_api_token('app', 'ci')")
    equal(value(node.client(token=token), "current_user || ' ' || system_user"), "app token:ci")
    probe(node.client(token=create_token(node, "app", "old", "2001-01-01"))).expect(401)
    probe(node.client(token=node.value("BEGIN", "SELECT aerolith.create_api_token('app', 'undone')"))).expect(401)
    equal(node.sql("SET ROLE app", "SELECT name, expires_at IS NULL FROM aerolith.api_tokens ORDER BY 1"),
          [("ci", True), ("old", False)])
    for sqlstate, call in [("42501", "create_api_token('postgres', 'a')"), ("42501", "revoke_api_token('guest', 'a')"),
                           ("42710", "create_api_token('app', 'ci')"), ("42602", "create_api_token('app', 'a b')"),
                           ("42704", "revoke_api_token('app', 'a')")]:
        node.fails(sqlstate, "SET ROLE app", f"SELECT aerolith.{call}")
    node.fails("25006", "BEGIN READ ONLY", "SELECT aerolith.create_api_token('app', 'a')")

    for source in ["pg_roles", "pg_user", "pg_db_role_setting"]:
        query = f"SELECT count(*) FROM {source} s WHERE s::text LIKE '%api_tokens%'"
        equal([node.value(f"SET ROLE {role}", query) for role in ["guest", "app"]], [0, 1])

    dump = run("pg_dumpall", "--roles-only", "-d", node.conninfo)
    assert token not in dump
    node.sql("SELECT aerolith.revoke_api_token(role, name) FROM aerolith.api_tokens WHERE role = 'app'")
    equal(node.value("SELECT rolconfig FROM pg_roles WHERE rolname = 'app'"), None)
    probe(node.client(token=token)).expect(401)
    node.sql(*(line for line in dump.splitlines() if line.startswith("ALTER ROLE app SET")))
    node.kill()
    node.start()
    equal(value(node.client(token=token)), "app")


def test_jwt_claims_in_policies(node):
    node.sql("CREATE TABLE note AS VALUES ('ann'), ('bob')", "ALTER TABLE note ENABLE ROW LEVEL SECURITY",
             "CREATE POLICY own ON note USING (column1 = current_setting('request.jwt.claims')::jsonb ->> 'sub')",
             "GRANT SELECT ON note TO member")
    for user in ["ann", "bob", None] * 4:
        equal(node.client(token=jwt(sub=user)).get("/api/v1/rest/note").json, [{"column1": user}] if user else [])


def test_jwt_claims_in_rest_writes(node):
    subject = "current_setting('request.jwt.claims')::jsonb ->> 'sub'"
    node.sql(f"CREATE TABLE task (id int PRIMARY KEY, owner text DEFAULT {subject})",
             "ALTER TABLE task ENABLE ROW LEVEL SECURITY", f"CREATE POLICY own ON task USING (owner = {subject})",
             "GRANT ALL ON task TO member", "ALTER ROLE member SET pgrst.db_max_rows = 1")
    ann, bob, path = node.client(token=jwt(sub="ann")), node.client(token=jwt(sub="bob")), "/api/v1/rest/task"
    ann.post(path, [{"id": 1}, {"id": 2}]).expect(201)
    bob.put(path + "?id=eq.1", {"id": 1, "owner": "bob"}).expect(403, "42501")
    bob.post(path, {"id": 3, "owner": "ann"}).expect(403, "42501")
    bob.patch(path, {"owner": "bob"}).expect(204)
    bob.delete(path).expect(204)
    equal(ann.get(path, headers={"Prefer": "count=exact, timezone=Nowhere"}).headers["Content-Range"], "0-0/2")
    node.sql("ALTER ROLE member RESET pgrst.db_max_rows")


def test_claims_are_read_only(node):
    for client in [node.client(token=jwt(sub="ann")), node.client(None)]:
        for setup in ["SET LOCAL request.jwt.claims = '{}'", "SELECT set_config('Request.JWT.Claims', '', false)",
                      "CREATE FUNCTION pg_temp.f() RETURNS int SET request.jwt.claims = '{}' RETURN 1;"
                      "SELECT pg_temp.f()"]:
            equal(probe(client, setup=setup).json["code"], "42501")
        query = "current_setting('request.jwt.claims')"
        equal(value(client, query, "RESET ALL"), value(client, query))


def test_shared_role_is_read_only(node):
    for client in [node.client(token=jwt(sub="ann")), node.client(None)]:
        for setup in ["ALTER ROLE CURRENT_USER SET search_path = ''", "ALTER ROLE CURRENT_USER PASSWORD 'mine'",
                      "ALTER ROLE CURRENT_USER IN DATABASE postgres RESET ALL", "DROP OWNED BY CURRENT_USER",
                      "ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC",
                      "SELECT aerolith.create_api_token(current_user, 'mine')"]:
            equal((setup, probe(client, setup=setup).json["code"]), (setup, "42501"))


def test_custom_settings_end_with_their_request(node):
    client = node.client(token=jwt(sub="ann"))
    for setup in ["SELECT set_config('my.flag', 'x', true)", "SET my.flag = 'x'; RESET my.flag"]:
        backend = value(client, "pg_backend_pid()", setup)
        equal(value(client, "concat(pg_backend_pid(), current_setting('my.flag', true) IS NULL)"), f"{backend}t")


def test_extension_functions_are_not_exposed(node):
    node.sql("CREATE EXTENSION tablefunc")
    hidden, missing = (node.client(None).post(f"/api/v1/rest/rpc/{name}", body="VALUES ('a', 'b', version())",
                                              headers={"Content-Type": "text/plain"}) for name in ["crosstab2", "none"])
    hidden.expect(missing.status, missing.json["code"])


def test_jwt_rejections(node):
    equal(value(node.client(token=jwt(role=["other", "member"], aud=["other", "shop"]))), "member")
    unsigned = jwt(header={"alg": "none"})
    for token in [jwt(exp=1), jwt(exp=None), jwt(exp="never"), jwt(nbf=1e300), jwt(iss="other"), jwt(aud="other"),
                  jwt(aud=None), jwt(role="postgres"), jwt(role="guest"), jwt(role=None), jwt(b"other"), jwt(b""),
                  unsigned, unsigned[:unsigned.rindex(".") + 1], jwt(header={"alg": "HS256", "crit": ["x"]}),
                  jwt()[:-3]]:
        probe(node.client(token=token)).expect(401, "28000")
    expiring = node.client(token=jwt(exp=time.time() + 0.3))
    wait_until(lambda: probe(expiring).status == 401)


def test_jwt_key_rotation(node):
    old, new = rsa.generate_private_key(65537, 2048), ec.generate_private_key(ec.SECP256R1())
    modulus, point = old.public_key().public_numbers().n, new.public_key().public_numbers()
    published_keys[:] = [{"kty": "EC"}, {"kty": "RSA"},
                         {"kty": "RSA", "kid": "1", "n": encode(modulus.to_bytes(256, "big")), "e": "AQAB"}]
    wait_until(lambda: probe(node.client(token=jwt(old, {"alg": "RS256", "kid": "1"}))).status == 200)
    pem = old.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo)
    probe(node.client(token=jwt(pem, {"alg": "HS256", "kid": "1"}))).expect(401)
    probe(node.client(token=jwt(new, {"alg": "ES256", "kid": "1"}))).expect(401)
    published_keys[:] = [{"kty": "EC", "kid": "2", "crv": "P-256", "x": encode(point.x.to_bytes(32, "big")),
                          "y": encode(point.y.to_bytes(32, "big"))}]
    wait_until(lambda: probe(node.client(token=jwt(new, {"alg": "ES256", "kid": "2"}))).status == 200)
    probe(node.client(token=jwt(old, {"alg": "RS256", "kid": "1"}))).expect(401)


def test_no_state_survives_a_request(node):
    client = node.client()
    wait_until(lambda: value(client, "pg_backend_pid()", "SET LOCAL a.b = 1") == value(client, "pg_backend_pid()"))
    for setup, query in [("SET ROLE guest", "current_user"), ("SET SESSION AUTHORIZATION guest", "session_user"),
                         ("SET app.tenant = 1", "current_setting('app.tenant', true)"),
                         ("SET request.jwt.claims = '{}'", "current_setting('request.jwt.claims')"),
                         ("SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY",
                          "current_setting('default_transaction_read_only')"),
                         ("CREATE TEMP TABLE leak ()", "to_regclass('leak')"),
                         ("PREPARE api AS SELECT", "count(*) FROM pg_prepared_statements"),
                         ("DECLARE c CURSOR WITH HOLD FOR SELECT 1", "count(*) FROM pg_cursors"),
                         ("SELECT pg_advisory_lock(1)", "count(*) FROM pg_locks WHERE locktype = 'advisory'"),
                         ("LISTEN news", "count(*) FROM pg_listening_channels()"), ("DEALLOCATE ALL", "1")]:
        before = value(client, query)
        value(client, query, setup)
        equal((setup, value(client, query)), (setup, before))
    value(client, "nextval('numbers')", "CREATE SEQUENCE numbers")
    probe(client, "lastval()").expect(400, "55000")
    seeded = value(client, "random()", "SELECT setseed(0)")
    value(client, "setseed(0)")
    assert value(client, "random()") != seeded
    node.sql(f"SELECT pg_terminate_backend({value(client, 'pg_backend_pid()')})")
    value(client)


def test_limits(node):
    client = node.create_user("limited")
    node.sql("ALTER ROLE limited SET aerolith.api_max_request_size = '1kB'", "ALTER ROLE limited CONNECTION LIMIT 1")
    for change in ["SET aerolith.api_rate_limit = 0", "RESET aerolith.api_max_request_size",
                   "SET aerolith.api_tokens = ''"]:
        probe(client, setup=f"ALTER ROLE limited {change}").expect(403, "42501")
    value(client, setup="ALTER ROLE limited RESET ALL")
    probe(client, "1" + " " * 2000000).expect(413, "54000")
    client.post(PATH, body=iter([b" " * 600] * 2)).expect(413, "54000")
    value(node.client(token=create_token(node, "limited")))  # needs the slot of the idle session
    node.sql("ALTER ROLE limited SET aerolith.api_rate_limit = 1")
    wait_until(lambda: probe(client).status == 429)
    value(node.client())


def test_sql_endpoint(node):
    def sql(text, client=node.client(), **members):
        return client.post("/api/v1/sql", {"sql": text} | members)

    equal(sql("SELECT $1::int + g AS n FROM generate_series(1, 3) g", parameters=[1], max_rows=2).json["results"],
          [{"columns": [{"name": "n", "type": 23}], "rows": [["2"], ["3"]], "command": "SELECT 3", "truncated": True}])
    equal(len(sql("DROP TABLE IF EXISTS missing").json["notices"]), 1)
    equal(sql("CREATE TABLE undone (); SELECT x").expect(400, "42703").json["position"], 32)
    sql("BEGIN; CREATE TABLE undone ()").expect(400, "25001")
    sql("TABLE undone").expect(404, "42P01")
    sql("SELECT; SELECT", parameters=[]).expect(400, "42601")
    sql("COPY (SELECT 1) TO STDOUT").expect(400, "0A000")
    sql("SELECT", max_rows=-1).expect(400, "22023")
    sql("SELECT", node.client(None)).expect(401, "42501")
    for token in [jwt(), create_token(node, "postgres")]:
        sql("SELECT", node.client(token=token)).expect(403, "42501")


def test_unsafe_options(_):
    start = [BINARY, "start", "--data-dir", WORK / "unsafe", "--port", free_port(), "--api-port", free_port()]
    assert "cannot expose" in run(*start, "--api-schemas=pg_catalog", status=1)
    assert "requires --api-jwt-audience" in run(*start, "--api-schemas=a", "--api-jwt-roles=a", "--api-oidc-issuer",
                                                ISSUER, "--api-jwt-audience", "", status=1)
    assert "cannot trust" in run(*start, "--api-schemas=a", "--api-jwt-roles=a", "--api-jwks-url=http://a/", status=1)


def test_console(node):
    console_checks.check_files(node)
    console_checks.check_login(node)


class ConsoleCluster(ApiCluster):
    node_class = ConsoleNode


def test_revocation_and_console_on_a_cluster(_):
    cluster = ConsoleCluster()
    cluster.sql(SCHEMA, "CREATE USER app")
    for node in cluster.nodes:
        token = create_token(node, "app")
        clients = [other.client(token=token) for other in cluster.nodes]
        equal([value(client) for client in clients], ["app"] * 3)
        node.sql("SELECT aerolith.revoke_api_token('app', 't')")
        equal([probe(client).status for client in clients], [401] * 3)
    cluster.sql("CREATE USER wired",
                "SELECT aerolith.set_cluster_hba('host all wired all trust\nhost all all all md5')")
    wait_until(lambda: sql_protocol_checks.is_trusted(cluster.nodes[2]))
    over_tcp = Database([cluster.nodes[2].port], user="wired")
    over_tcp.conninfo += " host=127.0.0.1"
    cluster.sql("ALTER ROLE wired SUPERUSER", "CREATE ROLE barred ROLE wired")
    for sqlstate, rule in [("55000", "host all +barred localhost reject"), ("F0000", "include pg_hba.conf")]:
        over_tcp.fails(sqlstate, f"SELECT aerolith.set_cluster_hba('{rule}\nhost all all all trust')")
    sql_protocol_checks.check_cancel(cluster.nodes[2], entry=cluster.nodes[1])
    console_checks.check_statements(cluster.nodes[1])
    console_checks.check_outage(cluster)
    cluster.kill()


(WORK / "secret").write_bytes(SECRET + b"\n")
# With one I/O thread, all connections share their sessions.
server = ConsoleNode("--io-threads=1", "--api-anonymous-role=guest", "--api-jwt-secret-file", WORK / "secret",
                     "--api-oidc-issuer", ISSUER, "--api-jwt-audience=shop", "--api-jwt-roles=member,postgres",
                     "-c", "aerolith.failed_login_window=1h")
server.sql(SCHEMA, "CREATE ROLE guest", "CREATE ROLE member")
run_tests(server)
