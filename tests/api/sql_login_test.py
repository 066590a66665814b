"""Tests the logins of the SQL port that need more than libpq 15, and what their rules mean for the API."""

import getpass
import hashlib
import hmac
import http.client
import json
import socketserver
import struct
import threading

import sql_protocol_checks
from api import BINARY, PASSWORD, WORK, ApiNode, equal, run, run_tests
from issuer import ISSUER, jwt, publish_new_key
from probe import SCHEMA, probe
from sql_client import SqlClient, tls_context
from sql_logins import configure, log_in, reload

OAUTH = f'oauth issuer={ISSUER} audience=shop scope="openid sql"'
KEY = publish_new_key()


def api_status(node, user, token=None):
    client = node.client(user, token=token)
    client.connection = http.client.HTTPSConnection("127.0.0.1", node.api_port, context=tls_context())
    return probe(client).status


def test_protocol(node):
    node.sql("CREATE USER wired")
    configure(node, "host all wired 127.0.0.1/32 trust")
    sql_protocol_checks.check_versions(node)
    sql_protocol_checks.check_cancel(node, node)
    sql_protocol_checks.check_direct_tls(node)


def test_groups(node):
    node.sql("CREATE ROLE barred", "CREATE ROLE team IN ROLE barred")
    configure(node, "host all +barred all reject", "host all all all scram-sha-256")
    equal([log_in(node, "ann"), api_status(node, "ann")], ["scram-sha-256:ann", 200])
    node.sql("GRANT team TO ann")
    assert "rejects connection" in log_in(node, "ann")
    equal([api_status(node, "ann"), log_in(node, "postgres")], [401, "scram-sha-256:postgres"])
    node.sql("REVOKE team FROM ann")


def test_host_names(node):
    configure(node, "host all ann .invalid trust", "host all ann localhost reject", "host all all all scram-sha-256")
    assert "rejects connection" in log_in(node, "ann")
    equal([api_status(node, "ann"), api_status(node, "bob")], [401, 200])


def test_included_files(node):
    folder = node.data / "hba.d"
    folder.mkdir()
    for name, text in {"1.conf": "host all @nobody all reject\nhost all @names all trust", "nobody": "# none",
                       "2.conf": "host all all all reject", "names": "x, @more", "more": "y\nbob",
                       "3.off": "?"}.items():
        (folder / name).write_text(text)
    configure(node, "include_if_exists missing", "include_dir hba.d")
    equal(log_in(node, "bob"), None)
    assert "rejects connection" in log_in(node, "ann")
    equal(node.sql("SELECT user_name FROM pg_hba_file_rules WHERE type = 'host'"),
          [([],), (["x", "y", "bob"],), (["all"],)])
    for text, error in [("include 0.conf", "maximum nesting depth"), ("include missing", "missing"),
                        ("include_dir missing", "missing"), ("local all @missing trust", "missing")]:
        (folder / "0.conf").write_text(text)
        assert not reload(node)
        assert error in node.value("SELECT error FROM pg_hba_file_rules WHERE error IS NOT NULL")


def test_maps(node):
    user = getpass.getuser()
    configure(node, "local all all peer map=os", maps=["# comment", f"os {user} ann"])
    equal(log_in(node, "ann", host=WORK), f"peer:{user}")
    equal(log_in(node, "bob", host=WORK), 'Peer authentication failed for user "bob"')
    (node.data / "pg_ident.conf").write_text(f"os {user} bob\nos {user}\n")
    assert not reload(node)
    equal(log_in(node, "ann", host=WORK), f"peer:{user}")
    equal(node.sql("SELECT line_number, map_name, sys_name, pg_username, error FROM pg_ident_file_mappings"),
          [(1, "os", user, "bob", None), (2, None, None, None, "missing entry at end of line")])
    node.fails("42501", "SET ROLE ann", "SELECT line_number, map_name, sys_name, pg_username, error FROM pg_ident_file_mappings")

    certificate = {"sslmode": "require", "sslcert": WORK / "client.crt", "sslkey": WORK / "client.key"}
    configure(node, "hostssl all ann all cert map=people", "hostssl all all all cert map=people clientname=DN",
              maps=[r'people "/^(.*) Smith$" \1', 'people "CN=ann Smith,O=shop" bob'])
    for role in ("ann", "bob"):
        equal(log_in(node, role, **certificate), "cert:CN=ann Smith,O=shop")
    equal(log_in(node, "postgres", **certificate), 'certificate authentication failed for user "postgres"')


def token(key=KEY, **claims):
    return jwt(key, {"alg": "ES256"}, **{"sub": "ann", "scope": "other sql"} | claims)


def send_oauth(node, user, message):
    client = SqlClient(node.port).start_up(user)
    equal([client.until(b"R"), client.received[b"R"][4:]], [None, b"OAUTHBEARER\0\0"])
    return client.send(b"p", b"OAUTHBEARER\0" + struct.pack("!I", len(message)) + message.encode())


def oauth(node, user, bearer):
    """Returns system_user, or None if the server rejects the token."""
    client = send_oauth(node, user, f"n,,\1host=x\1auth={bearer and 'Bearer ' + bearer}\1\1")
    equal(client.until(b"R"), None)
    if client.received[b"R"] == bytes(4):
        equal(client.until(b"Z"), None)
        return client.value("SELECT system_user")
    equal(json.loads(client.received[b"R"][4:]), {"status": "invalid_token", "scope": "openid sql",
                                                  "openid-configuration": ISSUER + "/.well-known/openid-configuration"})
    equal(client.send(b"p", b"\1").until(b"Z"), "28000")
    return None


def test_oauth(node):
    configure(node, f"host all all all {OAUTH}")
    failures = "SELECT count(*) FROM aerolith.audit_log WHERE command = 'LOGIN FAILED'"
    node.sql("ALTER ROLE ann SET pgaudit.log = 'login'")
    before = node.value(failures)
    equal([oauth(node, "ann", ""), node.value(failures)], [None, before])
    for good in [token(), token(scope=None, scp=["sql"]), token(padding="x" * 11000)]:
        equal(oauth(node, "ann", good), "oauth:ann")
    header, _, signature = token().split(".")
    for bad in [token(sub="bob"), token(sub=None), token(sub=["ann"]), token(aud="x"), token(aud=None),
                token(iss=ISSUER + "/"), token(exp=1), token(exp=None), token(scope="sqlx"), token(scope=None), "x",
                jwt(b"", sub="ann", scope="sql"), f"{header}.{token(jti='x').split('.')[1]}.{signature}"]:
        equal(oauth(node, "ann", bad), None)
    assert node.value(failures) > before
    for message in ["", "n,,\1", "n,,\1\1", "p=x,,\1auth=\1\1", "n,,\1auth=\1", "n,,\1auth=\1auth=\1\1",
                    "n,,\1auth=\1\1x"]:
        equal(send_oauth(node, "ann", message).until(b"Z"), "08P01")
    equal(send_oauth(node, "ann", "n,a=bob,\1auth=\1\1").until(b"Z"), "0A000")
    configure(node, f"host all all all oauth issuer=https://id.invalid jwks_url={ISSUER}/keys audience=shop scope=sql")
    equal(oauth(node, "ann", token(iss="https://id.invalid")), "oauth:ann")


def test_oauth_groups_and_second_factor(node):
    configure(node, f'host all bob all {OAUTH} groups_claim=realm.groups group_map=teams require_amr="otp hwk"',
              f"host all ann all {OAUTH} user_claim=email map=mail require_acr=gold",
              maps=["teams analysts bob", r"mail /^(.*)@shop$ \1"])
    member = {"realm": {"groups": ["x", "analysts"]}}
    equal(oauth(node, "bob", token(amr=["pwd", "hwk"], **member)), "oauth:ann")
    for bad in [token(**member), token(amr=["pwd"], **member), token(amr=["otp"], realm={"groups": ["bob"]}),
                token(amr=["otp"], sub="bob"), token(amr=["otp"], sub="analysts")]:
        equal(oauth(node, "bob", bad), None)
    claims = {"email": "ann@shop", "email_verified": True, "acr": "gold"}
    equal(oauth(node, "ann", token(**claims)), "oauth:ann@shop")
    for change in [{"email_verified": False}, {"email_verified": None}, {"acr": "tin"}, {"email": "bob@shop"}]:
        equal(oauth(node, "ann", token(**claims | change)), None)


class Radius(socketserver.BaseRequestHandler):
    """Sends the responses that the first 16 bytes of the password spell. The first valid one decides."""

    def handle(self):
        request, connection = self.request
        pad = hashlib.md5(b"a, b" + request[4:20]).digest()
        for kind in bytes(a ^ b for a, b in zip(request[-16:], pad)).rstrip(b"\0").decode():
            attributes = {"u": b"", "z": b"\x12\0"}.get(kind, b"\x50\x12" + bytes(16))
            head = struct.pack("!BBH", {"r": 3, "c": 11}.get(kind, 2), request[1] ^ (kind == "i"), 20 + len(attributes))
            if len(attributes) == 18 and kind != "m":
                attributes = attributes[:2] + hmac.digest(b"a, b", head + request[4:20] + attributes, "md5")
            authenticator = hashlib.md5(head + request[4:20] + attributes + (b"x" if kind == "f" else b"a, b")).digest()
            connection.sendto(head + authenticator + attributes, self.client_address)


def test_radius(node):
    listener = socketserver.UDPServer(("127.0.0.1", 0), Radius)
    threading.Thread(target=listener.serve_forever, daemon=True).start()
    rule = (f'radius radiusservers="127.0.0.1, 127.0.0.1" radiusports="1,{listener.server_address[1]}" '
            'radiussecrets="x,""a, b"""')
    configure(node, f"host all bob all {rule} radiusrequirema=0", f"host all all all {rule}")
    equal([log_in(node, "ann", "a"), log_in(node, "ann", "fmiza"), log_in(node, "bob", "u")],
          ["radius:ann", "radius:ann", "radius:bob"])
    assert "could not check the password" in log_in(node, "ann", "u")
    for password in ["r", "c", "fmizr", "a" * 129]:
        equal(log_in(node, "ann", password), 'RADIUS authentication failed for user "ann"')
    node.sql("CREATE USER guessed")
    assert "too many failed" in [log_in(node, "guessed", password) for password in "r" * 10 + "a"][-1]


def test_the_api_does_not_bypass_a_method(node):
    api_token = node.value("SELECT aerolith.create_api_token('bob', 't')")
    for method, status in [("md5", 200), (OAUTH, 401), ("gss", 401), ("pam", 401),
                           ("radius radiusservers=127.0.0.1 radiussecrets=x", 401)]:
        configure(node, f"host all all all {method}")
        equal([api_status(node, "bob"), api_status(node, None, api_token)], [status] * 2)


run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/O=shop/CN=ann Smith",
    "-keyout", WORK / "client.key", "-out", WORK / "client.crt")
run(BINARY, "cert", "--out", WORK / "tls", "--name", "localhost")
server = ApiNode("--certificate", WORK / "tls/server.crt", "--key", WORK / "tls/server.key",
                 "--client-ca", WORK / "client.crt", "-c", "aerolith.failed_login_window=1h", "--timeout-scale=20")
server.sql(SCHEMA, f"CREATE USER ann PASSWORD '{PASSWORD}'", f"CREATE USER bob PASSWORD '{PASSWORD}'")
run_tests(server)
