"""Logs in through a real KDC, FreeRADIUS and PAM modules, and with the libpq of PG_BIN, which must be version 18."""

import ctypes
import glob
import os
import socket
import struct
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
import sql_protocol_checks  # noqa: E402
from api import BINARY, WORK, Node, equal, free_port, run, run_tests, spawn, wait_until  # noqa: E402
from issuer import ISSUER, jwt, publish_new_key  # noqa: E402
from servers import PG_BIN, Postgres  # noqa: E402
from sql_client import SqlClient  # noqa: E402
from sql_logins import configure, log_in, reload  # noqa: E402


def write(name, text):
    (WORK / name).parent.mkdir(exist_ok=True)
    (WORK / name).write_text(text)
    return WORK / name


def start_daemon(ready, *command):
    log = WORK / f"{command[0]}.log"
    process = spawn(*command, stdout=log.open("w"), stderr=subprocess.STDOUT)
    wait_until(lambda: ready in log.read_text() or process.poll() is not None)
    assert process.poll() is None, log.read_text()


def capture_ticket():
    """Poses as a server, and returns the GSSAPI token that psql sends to it."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        spawn(PG_BIN / "psql", f"host=localhost hostaddr=127.0.0.1 port={listener.getsockname()[1]} user=ann "
              "sslmode=disable gssencmode=disable", stderr=subprocess.DEVNULL)
        with listener.accept()[0] as connection, connection.makefile("rb") as stream:
            stream.read(struct.unpack("!I", stream.read(4))[0] - 4)
            connection.sendall(struct.pack("!cII", b"R", 8, 7))
            return stream.read(struct.unpack("!xI", stream.read(5))[0] - 4)


def test_kerberos(node):
    address = f"127.0.0.1:{free_port()}"
    write("krb5.conf", f"""[libdefaults]
        default_realm = SHOP
        dns_canonicalize_hostname = false
        qualify_shortname = ""
        [logging]
        kdc = STDERR
        [realms]
        SHOP = {{
            kdc = {address}
            kdc_listen = {address}
            kdc_tcp_listen = {address}
            database_name = {WORK}/principals
            key_stash_file = {WORK}/stash
        }}""".replace("        ", "") + "\n")
    run("kdb5_util", "create", "-s", "-P", "master")
    for command in ["addprinc -pw secret ann", "addprinc -randkey postgres/localhost", "addprinc -randkey other/localhost",
                    f"ktadd -k {WORK}/keytab postgres/localhost"]:
        run("kadmin.local", *command.split())
    start_daemon("commencing operation", "krb5kdc", "-n")
    run("kinit", "ann", input="secret\n")
    options = {"host": "localhost", "hostaddr": "127.0.0.1"}
    failure = 'GSSAPI authentication failed for user "{}"'.format
    configure(node, "host all all all gss include_realm=0 krb_realm=SHOP")
    equal(log_in(node, "ann", **options), failure("ann"))
    node.sql(f"ALTER SYSTEM SET krb_server_keyfile = '{WORK}/keytab'")
    reload(node)
    equal([log_in(node, "ann", **options), log_in(node, "bob", **options)], ["gss:ann@SHOP", failure("bob")])
    own = "SELECT gss_authenticated, principal FROM pg_stat_gssapi WHERE pid = pg_backend_pid()"
    equal(log_in(node, "ann", query=f"SELECT s::text FROM ({own}) s", **options), "(t,ann@SHOP)")
    equal(log_in(node, "ann", krbsrvname="other", **options), failure("ann"))
    ticket = capture_ticket()
    equal([SqlClient(node.port).start_up("ann").send(b"p", ticket).until(b"Z") for _ in range(2)], [None, "28000"])
    for rule in ["gss", "gss include_realm=0 krb_realm=OTHER"]:
        configure(node, f"host all all all {rule}")
        equal(log_in(node, "ann", **options), failure("ann"))
    configure(node, "host all all all gss map=realm", maps=["realm ann@SHOP bob"])
    equal([log_in(node, "bob", **options), log_in(node, "ann", **options)], ["gss:ann@SHOP", failure("ann")])


def test_radius(node):
    port, password = free_port(), "a password that fills three blocks of MD5"
    write("radius/radiusd.conf", f"""
        libdir = /usr/lib/freeradius
        client database {{
            ipaddr = 127.0.0.1
            secret = shared
            require_message_authenticator = yes
        }}
        modules {{
            pap {{
            }}
        }}
        server default {{
            listen {{
                type = auth
                ipaddr = 127.0.0.1
                port = {port}
            }}
            authorize {{
                update control {{
                    Cleartext-Password := "{password}"
                }}
                pap
            }}
            authenticate {{
                pap
            }}
            post-auth {{
                if (&NAS-Identifier == "postgresql") {{
                    update reply {{
                        Message-Authenticator := 0x00
                    }}
                }}
            }}
        }}
        """)
    start_daemon("Ready to process requests", "freeradius", "-X", "-d", WORK / "radius")
    rule = f"radius radiusservers=127.0.0.1 radiusports={port} radiussecrets="
    configure(node, f"host all ann all {rule}shared", f"host all bob all {rule}other")
    equal([log_in(node, "ann", password), log_in(node, "ann")], ["radius:ann", 'RADIUS authentication failed for user "ann"'])
    assert "could not check the password" in log_in(node, "bob", password)


def test_pam(node):
    configure(node, "host all postgres all pam pamservice=remote pam_use_hostname=1", "host all all all pam")
    equal([log_in(node, "ann"), log_in(node, "postgres")], ["pam:ann", "pam:postgres"])
    for user, password in [("ann", "wrong"), ("bob", "secret")]:  # bob's account is for another service
        equal(log_in(node, user, password), f'PAM authentication failed for user "{user}"')
    configure(node, "host all all all pam pamservice=remote")
    equal(log_in(node, "postgres"), 'PAM authentication failed for user "postgres"')


def test_libpq_18(node):
    class Request(ctypes.Structure):  # PGoauthBearerRequest
        _fields_ = [(name, ctypes.c_char_p) for name in ("discovery", "scope", "poll", "cleanup", "token", "user")]

    @ctypes.CFUNCTYPE(ctypes.c_int, ctypes.c_int, ctypes.c_void_p, ctypes.POINTER(Request))
    def supply_token(_kind, _connection, request):
        asked.append((request[0].discovery.decode(), request[0].scope))
        request[0].token = token
        return 1

    asked, token = [], jwt(publish_new_key(), {"alg": "ES256"}, sub="ann").encode()
    libpq = ctypes.CDLL(PG_BIN.parent / "lib/libpq.so", os.RTLD_DEEPBIND)
    libpq.PQconnectdb.restype, libpq.PQerrorMessage.restype = ctypes.c_void_p, ctypes.c_char_p
    libpq.PQsetAuthDataHook(supply_token)
    configure(node, f"host all all all oauth issuer={ISSUER} scope=openid audience=shop")
    for user, outcome in [("ann", ""), ("bob", 'OAuth bearer authentication failed for user "bob"')]:
        connection = ctypes.c_void_p(libpq.PQconnectdb(
            f"host=127.0.0.1 port={node.port} dbname=postgres user={user} sslmode=disable gssencmode=disable "
            f"max_protocol_version=3.2 oauth_issuer={ISSUER} oauth_client_id=test".encode()))
        equal(libpq.PQerrorMessage(connection).decode().split("FATAL:")[-1].strip(), outcome)
        assert outcome or libpq.PQfullProtocolVersion(connection) == 30002
        libpq.PQfinish(connection)
    equal(set(asked), {(ISSUER + "/.well-known/openid-configuration", b"openid")})
    configure(node, "hostssl all all all trust")
    run(PG_BIN / "psql", f"host=127.0.0.1 port={node.port} user=ann dbname=postgres sslmode=require sslnegotiation=direct "
        "gssencmode=disable min_protocol_version=3.2 max_protocol_version=3.2", "-c", "SELECT")


def test_protocol_checks_hold_for_postgresql(_):
    if owner := Postgres.process_options.get("user"):
        run("chown", "-R", owner, WORK / "tls")
    oracle = Postgres(ssl="on", ssl_cert_file=WORK / "tls/server.crt", ssl_key_file=WORK / "tls/server.key")
    oracle.sql("CREATE USER wired")
    sql_protocol_checks.check_versions(oracle)
    sql_protocol_checks.check_cancel(oracle, oracle)
    sql_protocol_checks.check_direct_tls(oracle)


os.environ.update(KRB5_CONFIG=f"{WORK}/krb5.conf", KRB5_KDC_PROFILE=f"{WORK}/krb5.conf", KRB5CCNAME=f"{WORK}/tickets",
                  PGOAUTHDEBUG="UNSAFE", PATH=os.environ["PATH"] + ":/usr/sbin")  # libpq otherwise requires HTTPS
matrix = glob.glob("/usr/lib/*/pam_wrapper/pam_matrix.so")[0]
passwords = write("passwords", "ann:secret:postgresql\nbob:secret:other\n")
write("pam/postgresql", f"auth required {matrix} passdb={passwords}\naccount required {matrix} passdb={passwords}\n")
write("pam/remote", "auth required pam_succeed_if.so rhost = localhost\naccount required pam_permit.so\n")
run(BINARY, "cert", "--out", WORK / "tls", "--name", "localhost")
server = Node("--certificate", WORK / "tls/server.crt", "--key", WORK / "tls/server.key", start=False)
server.process_options = {"env": os.environ | {"LD_PRELOAD": "libpam_wrapper.so", "PAM_WRAPPER": "1",
                                               "PAM_WRAPPER_SERVICE_DIR": f"{WORK}/pam"}}
server.start()
server.sql("CREATE USER ann", "CREATE USER bob")
run_tests(server)
