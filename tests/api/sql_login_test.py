"""Tests the logins of the SQL port that need more than libpq 15, and what their rules mean for the API."""

import contextlib
import getpass
import http.client

import psycopg2

import sql_protocol_checks
from api import BINARY, PASSWORD, WORK, ApiNode, equal, run, run_tests, wait_until
from probe import SCHEMA, probe
from sql_client import tls_context


def reload(node):
    """Reloads the configuration. Returns whether the node has accepted the rules."""
    start = len(node.log.read_text())
    node.sql("SELECT pg_reload_conf()")
    wait_until(lambda: " pg_hba.conf" in node.log.read_text()[start:])
    return "reloaded pg_hba.conf" in node.log.read_text()[start:]


def configure(node, *rules, maps=()):
    (node.data / "pg_ident.conf").write_text("\n".join(maps))
    (node.data / "pg_hba.conf").write_text("\n".join(["local all postgres peer", *rules, ""]))
    assert reload(node)


def log_in(node, user, password=PASSWORD, **options):
    """Returns system_user, or the text of the error."""
    options = {"host": "127.0.0.1", "dbname": "postgres", "sslmode": "disable"} | options
    try:
        connection = psycopg2.connect(port=node.port, user=user, password=password, **options)
    except psycopg2.OperationalError as error:
        return str(error).split("FATAL:  ")[1].strip()
    with contextlib.closing(connection), connection.cursor() as cursor:
        cursor.execute("SELECT system_user")
        return cursor.fetchone()[0]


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
                       "2.conf": "host all all all reject", "names": "x, @more", "more": "y\nbob", "3.off": "?"}.items():
        (folder / name).write_text(text)
    configure(node, "include_if_exists missing", "include_dir hba.d")
    equal(log_in(node, "bob"), None)
    assert "rejects connection" in log_in(node, "ann")
    equal(node.sql("SELECT user_name FROM pg_hba_file_rules WHERE type = 'host'"), [([],), (["x", "y", "bob"],), (["all"],)])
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
    equal(node.sql("SELECT * FROM pg_ident_file_mappings"),
          [(1, "os", user, "bob", None), (2, None, None, None, "missing entry at end of line")])
    node.fails("42501", "SET ROLE ann", "SELECT * FROM pg_ident_file_mappings")

    certificate = {"sslmode": "require", "sslcert": WORK / "client.crt", "sslkey": WORK / "client.key"}
    configure(node, "hostssl all ann all cert map=people", "hostssl all all all cert map=people clientname=DN",
              maps=[r'people "/^(.*) Smith$" \1', 'people "CN=ann Smith,O=shop" bob'])
    for role in ("ann", "bob"):
        equal(log_in(node, role, **certificate), "cert:CN=ann Smith,O=shop")
    equal(log_in(node, "postgres", **certificate), 'certificate authentication failed for user "postgres"')


run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/O=shop/CN=ann Smith",
    "-keyout", WORK / "client.key", "-out", WORK / "client.crt")
run(BINARY, "cert", "--out", WORK / "tls", "--name", "localhost")
server = ApiNode("--certificate", WORK / "tls/server.crt", "--key", WORK / "tls/server.key",
                 "--client-ca", WORK / "client.crt")
server.sql(SCHEMA, f"CREATE USER ann PASSWORD '{PASSWORD}'", f"CREATE USER bob PASSWORD '{PASSWORD}'")
run_tests(server)
