#!/usr/bin/python3 -B
"""deploy_test.py FOLDER [tests]: tests the image and the archive in FOLDER, the Compose file and the chart."""
import os
import sys

# In these namespaces the test cannot disturb the machine's network or mounts, and all its processes end with it.
if __name__ == "__main__" and os.getpid() != 1:
    os.execvp("unshare", ["unshare", "--net", "--mount", "--pid", "--kill-child", "--mount-proc",
                          sys.executable, "-Bu", *sys.argv])

import gzip
import http.server
import json
import shutil
import socket
import ssl
import threading
import time
import unittest
from pathlib import Path

from containers import (DATA, GATEWAY, PASSWORD, SOURCE, TIMEOUT, Container, Dns, Image, Load, NatNetwork, folder, run,
                        running, sql, wait_until, work)
from kubernetes import NAMESPACE, PODS, ControlPlane, Kubelet

ARTIFACTS = Path(sys.argv[1]).resolve()
SCRIPTS = "/docker-entrypoint-initdb.d"
LOGIN = {"POSTGRES_PASSWORD": PASSWORD}
MEMBERS = "SELECT count(*) FILTER (WHERE connected) || '/' || count(*) FROM aerolith.nodes"

# Each query needs a file besides the program and its libraries, or a library with large tables.
RUNTIME_FILES = {
    "SELECT timestamptz '2026-07-01 12:00Z' AT TIME ZONE 'Europe/Berlin'": "2026-07-01 14:00:00",
    "SELECT 'ä' < 'b' COLLATE \"de-x-icu\", 'ä' < 'b' COLLATE \"sv-x-icu\", upper('é' COLLATE \"fr-x-icu\")":
        "t|f|É",
    "SELECT convert_to('日本', 'EUC_JP')": r"\xc6fccbdc",
    "CREATE EXTENSION pgcrypto; SELECT decrypt(encrypt('abc', 'key', 'bf'), 'key', 'bf')": r"\x616263",
    "SELECT to_tsvector('english', 'the cats')": "'cat':2",
}


def await_members(host, count):
    wait_until(lambda: sql(host, MEMBERS, check=False) == f"{count}/{count}", f"{count} members at {host}", 0.5)


def new_certificate(name):
    files = folder()
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "key", "-out", "crt",
        "-subj", "/CN=test", "-addext", f"subjectAltName={name}", cwd=files)
    return files


class Test(unittest.TestCase):
    def tearDown(self):
        result = self._outcome.result
        if not self._outcome.success or any(test is self for test, _ in result.failures + result.errors):
            for container in running:
                print(f"--- {container.address}\n{container.log()[-3000:]}")
        for container in list(running):
            container.remove()

    def refuses(self, message, *arguments, **options):
        container = Container(*arguments, **options)
        self.assertNotEqual(container.wait(), 0)
        self.assertIn(message, container.log())
        container.remove()
        return container


class Standalone(Test):
    def start(self, *arguments, **options):
        return Container(*arguments, **options).wait_for("pg_isready")

    def test_archive_of_image(self):
        print(f"{Image.archive.stat().st_size / 1e6:.0f} MB ", end="")
        self.assertLess(Image.archive.stat().st_size, 100e6)
        # The code with which Podman reads the format of `docker save`.
        run("skopeo", "--insecure-policy", "copy", f"docker-archive:{Image.archive}", f"dir:{folder()}")

    def test_first_query(self):
        def seconds(env):
            server = Container(env=env)
            wait_until(lambda: socket.socket().connect_ex((server.address, 5432)) == 0, "the port", 0.01)
            self.assertEqual(sql(server.address, "SELECT 1"), "1")
            elapsed = time.monotonic() - server.started
            server.remove()
            return elapsed
        for env in LOGIN, LOGIN | {"POSTGRES_USER": "app"}:
            best = min(seconds(env) for _ in range(5))
            print(f"{best:.2f} s ", end="")
            self.assertLess(best, 1)

    def test_runtime_files(self):
        server = self.start(env=LOGIN, read_only=True, mounts={"/run/postgresql": Image.new_volume()})
        self.assertEqual(server.exec("stat", "-c", "%u", "/proc/1"), "999")
        for query, expected in RUNTIME_FILES.items():
            self.assertEqual(sql(server.address, query), expected)
        self.assertIn("CREATE EXTENSION", server.exec("pg_dump"))
        self.assertGreater(int(server.exec("grep", "-c", "BEGIN", "/usr/lib/ssl/cert.pem")), 100)

    def test_variables_and_scripts(self):
        scripts = folder(**{"1.sql": "CREATE TABLE log (step text); INSERT INTO log VALUES (current_user)",
                            "2.sql.gz": gzip.compress(b"INSERT INTO log VALUES ('gz')"),
                            "3.sh": """psql -U "$POSTGRES_USER" -d "$POSTGRES_DB" -c "INSERT INTO log VALUES ('sh')"
                                       ! pg_isready -h /var/run/postgresql -p 5432 || exit 1
                                       ! pg_isready -h 127.0.0.1 -p 5432 || exit 1""",
                            "README": ""})
        env = {"POSTGRES_PASSWORD_FILE": "/run/secrets/password", "POSTGRES_USER": "the app", "POSTGRES_DB": "Shop",
               "POSTGRES_INITDB_ARGS": "--data-checksums -E UTF8"}
        mounts = {SCRIPTS: scripts, "/run/secrets": folder(password=PASSWORD + "\n"), DATA: Image.new_volume()}
        for _ in "first start", "restart":
            server = self.start("postgres", "-c", "work_mem=7MB", "-c", "max_connections=123",
                                "-c", "shared_buffers=256MB", "-c", "wal_level=logical", "-c", "listen_addresses=*",
                                env=env, mounts=mounts)
            query = ("SELECT string_agg(step, ',' ORDER BY step), current_setting('work_mem'), "
                     "current_setting('max_connections'), current_setting('shared_buffers') FROM log")
            self.assertEqual(sql(server.address, query, "the app", "Shop"), "gz,sh,the app|7MB|123|256MB")
            self.assertEqual(server.exec("psql", "-AtU", "the app", "-d", "Shop", "-c", "SHOW is_superuser"), "on")
            self.assertIn("password authentication failed",
                          sql(server.address, "", database="password=wrong", check=False))
            self.assertEqual(server.remove("TERM"), 0)

    def test_failed_script_is_repeated(self):
        scripts = folder(**{"1.sql": "CREATE TABLE t (); SELECT 1 / 0"})
        volume = self.refuses("division by zero", env=LOGIN, mounts={SCRIPTS: scripts}).volume
        (scripts / "1.sql").write_text("CREATE TABLE t (); INSERT INTO t SELECT")
        server = self.start(env=LOGIN, mounts={SCRIPTS: scripts, DATA: volume})
        self.assertEqual(sql(server.address, "SELECT count(*) FROM t"), "1")

    def test_other_user_without_password(self):
        server = self.start(env={"POSTGRES_HOST_AUTH_METHOD": "trust", "POSTGRES_USER": "app"}, user=12345)
        self.assertEqual(sql(server.address, "SELECT user", "app", "dbname=app password=wrong"), "app")

    def test_refusals(self):
        self.refuses("needs a password")
        self.refuses('parameter "fsync"', "postgres", "-c", "fsync=off", env=LOGIN)
        self.refuses("holds the files of PostgreSQL", env=LOGIN, mounts={DATA: folder(PG_VERSION="15")})
        self.refuses("user 999 cannot write", env=LOGIN, mounts={DATA: folder()})
        self.refuses("--locale=de_DE is not supported", env=LOGIN | {"POSTGRES_INITDB_ARGS": "--locale=de_DE"})
        self.refuses("cannot initialize a node of a cluster", "--join", "db1", env=LOGIN | {"POSTGRES_DB": "shop"})


class Archive(Test):
    """Runs the relocatable archive on a system that has only glibc, a shell and the time zones."""

    def test_bare_system(self):
        root, moved = folder() / "root", folder()
        run("cp", "-al", Image.root, root)
        libraries = next(root.glob("usr/lib/*-linux-gnu"))
        kept = {Path(line).name for line in run("dpkg", "-L", "libc6").split()}
        for path in libraries.iterdir():
            if path.name not in kept:
                run("rm", "-r", path)
        run("rm", "-r", root / "etc/ssl", root / "usr/lib/ssl", root / "usr/local", root / "usr/lib/locale")
        run("tar", "-xf", next(ARTIFACTS.glob("aerolith-*-linux-*.tar.gz")), "-C", moved, "--strip-components=1")
        (root / "usr/bin/aerolith").symlink_to("/opt/some where/bin/aerolith")

        # An HTTPS server, whose certificate is trusted where Red Hat's systems list the roots.
        tls = new_certificate(f"IP:{GATEWAY}")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(tls / "crt", tls / "key")
        https = http.server.HTTPServer((GATEWAY, 8443), type("Refusing", (http.server.BaseHTTPRequestHandler,), {
            "do_GET": lambda self: self.send_error(403), "log_message": lambda *_: None}))
        https.socket = context.wrap_socket(https.socket, server_side=True)
        threading.Thread(target=https.serve_forever, daemon=True).start()
        mounts = {"/opt/some where": moved,
                  "/etc/pki/tls/certs": folder(**{"ca-bundle.crt": (tls / "crt").read_text()})}
        options = dict(entrypoint=["aerolith"], root=root, mounts=mounts)
        server = Container("start", "--data-dir", f"{DATA}/db", "--socket-dir", DATA, "--port", "5432", **options, env={
            "AWS_ENDPOINT_URL": f"https://{GATEWAY}:8443", "AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key"})
        server.wait_for("test", "-S", f"{DATA}/.s.PGSQL.5432")

        def query(text):
            return run("setpriv", "--reuid=999", "psql", "-XAtq", "-h", server.volume, "-c", text, check=False)

        for text, expected in RUNTIME_FILES.items():
            self.assertEqual(query(text), expected)
        self.assertIn("status 403", query("SHOW BACKUPS IN 's3://bucket/db'"))

        (root / "usr/share/zoneinfo/America/New_York").unlink()
        run("zic", "-b", "slim", "-d", slim := folder(), "/usr/share/zoneinfo/tzdata.zi")
        shutil.copy(slim / "America/New_York", root / "usr/share/zoneinfo/America")
        self.refuses('"slim" format', "version", **options)


class Compose(Test):
    """Runs the services of packaging/compose.yaml, as Docker Compose reads them."""

    def setUp(self):
        env = os.environ | {"POSTGRES_PASSWORD": PASSWORD, "AEROLITH_TOKEN": os.urandom(16).hex(),
                            "AEROLITH_MEMORY": "512MB"}
        text = run("docker-compose", "-f", SOURCE / "packaging/compose.yaml", "config", "--format=json", env=env)
        self.services, self.nodes = json.loads(text.replace("$$", "$"))["services"], {}
        self.assertEqual(self.services["db1"]["image"],
                         "aerolith:" + Image.config["Labels"]["org.opencontainers.image.version"])

    def options(self, name, **changes):
        """Returns the arguments of Container for a service. Services after db3 are renamed copies of db1."""
        service = self.services.get(name, self.services["db1"])
        env = service["environment"] | ({} if name in self.services else {"AEROLITH_ADVERTISE": name}) | changes
        return service["command"], {key: value for key, value in env.items() if value is not None}

    def start(self, *names, volume=None, network=None, **changes):
        for name in names:
            command, env = self.options(name, **changes)
            self.nodes[name] = Container(*command, env=env, mounts={DATA: volume}, network=network)
            self.publish()
        for name in names:
            self.nodes[name].wait_for(*self.services["db1"]["healthcheck"]["test"][1:])

    def publish(self):
        Dns.publish((name, node.address) for name, node in self.nodes.items())

    def stop(self, name, how="TERM"):
        node = self.nodes.pop(name)
        status = node.remove(how)
        self.assertTrue(how == "KILL" or status == 0, node.log())
        self.publish()
        return node.volume

    def number(self, name):
        return self.nodes[name].exec("psql", "-Atc", "SELECT node FROM aerolith.nodes WHERE is_self")

    def restart(self, name):
        self.nodes[name].wait_for("aerolith", "cluster", "check-stop", self.number(name), pause=1)
        self.start(name, volume=self.stop(name))

    def test_simultaneous_start(self):
        for _ in range(int(os.environ.get("AEROLITH_ROUNDS", 50))):
            self.start(*self.services)
            sql("db1", "CREATE TABLE started (node int)")
            for name in self.services:
                await_members(name, 3)
                sql(name, "INSERT INTO started SELECT node FROM aerolith.nodes WHERE is_self")
            self.assertEqual(sql("db1", "SELECT count(DISTINCT node) FROM started"), "3")
            for name in self.services:
                shutil.rmtree(self.stop(name, "KILL"))

    def test_resize_and_new_addresses(self):
        self.start(*self.services)
        load = Load(lambda: "db3,db2,db1")
        added = "db4", "db5", "db6"
        self.start(*added)
        await_members("db1", 6)
        load.await_progress()
        for name in added:
            self.nodes["db1"].exec("aerolith", "cluster", "decommission", "--node", self.number(name))
            self.stop(name)
        await_members("db1", 3)
        for name in self.services:
            self.restart(name)
            load.await_progress()
        load.check(self.services)
        # As after `docker compose down` and `up`: all addresses change together.
        volumes = {name: self.stop(name) for name in self.services}
        for name, volume in volumes.items():
            command, env = self.options(name)
            self.nodes[name] = Container(*command, env=env, mounts={DATA: volume})
        self.publish()
        await_members("db2", 3)
        load.verify(self.services)

    def test_node_behind_nat(self):
        self.start(*self.services)
        sql("db1", "CREATE TABLE t (v text); INSERT INTO t VALUES ('outside')")
        network = NatNetwork()
        self.start("db4", network=network, AEROLITH_ADVERTISE=None, AEROLITH_EXPECT=None)
        hidden = self.nodes["db4"]
        self.assertNotEqual(socket.socket().connect_ex((hidden.address, 7433)), 0)
        await_members("db1", 4)
        number = self.number("db4")
        wait_until(lambda: sql("db1", f"SELECT role FROM aerolith.nodes WHERE node = {number}") == "voter",
                   "the promotion")
        # Three of four nodes are a quorum only with the hidden one, which then also leads.
        self.stop("db3", "KILL")
        leader = "SELECT node FROM aerolith.nodes WHERE is_leader"
        wait_until(lambda: sql("db1", f"SELECT aerolith.transfer_leadership({number})", check=False) is not None
                   and sql("db2", leader, check=False) == number, "the transfer of leadership", 1)
        hidden.exec("psql", "-c", "INSERT INTO t VALUES ('inside')")
        sql("db2", "INSERT INTO t VALUES ('again')")
        self.assertEqual(hidden.exec("psql", "-Atc", "SELECT string_agg(v, ',' ORDER BY v) FROM t"),
                         "again,inside,outside")

    def test_refused_tokens(self):
        self.start(*self.services)

        def refuses(token):
            command, env = self.options("db9", AEROLITH_TOKEN=token, AEROLITH_EXPECT=None)
            self.refuses("the cluster refused the join token", *command, env=env)

        def new_token(*options):
            return self.nodes["db2"].exec("aerolith", "cluster", "token", *options)

        refuses(os.urandom(16).hex())
        expired = new_token("--valid-for", "1 second")
        sql("db1", "SELECT pg_sleep(2)")
        refuses(expired)
        used = new_token("--uses", "1")
        self.start("db4", AEROLITH_TOKEN=used, AEROLITH_EXPECT=None)
        refuses(used)
        await_members("db1", 4)


class Chart(Test):
    SERVICE = f"db-aerolith.{NAMESPACE}.svc.cluster.local"

    def setUp(self):
        self.api = ControlPlane()
        self.addCleanup(self.api.stop)
        self.kubelet = Kubelet(self.api)
        self.addCleanup(os.environ.__setitem__, "PGPASSWORD", PASSWORD)
        # Without a schema: the Prometheus Operator is not installed.
        for kind in "PodMonitor", "PrometheusRule":
            self.api.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
                "metadata": {"name": f"{kind.lower()}s.monitoring.coreos.com"},
                "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced",
                         "names": {"kind": kind, "plural": f"{kind.lower()}s"},
                         "versions": [{"name": "v1", "served": True, "storage": True, "schema": {
                             "openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}})

    def tearDown(self):
        self.kubelet.stop()
        super().tearDown()
        self.assertIsNone(self.kubelet.failure)

    @staticmethod
    def host(ordinal):
        return f"db-aerolith-{ordinal}.db-aerolith-peers.{NAMESPACE}.svc.cluster.local"

    def helm(self, check=True, **changes):
        self.values |= changes
        print(f"\nhelm upgrade: {changes}", end=" ")
        output = run("helm", "upgrade", "--install", "db", SOURCE / "packaging/helm", f"--timeout={TIMEOUT}s",
                     "--values=-", f"--set-file=monitoring.rules={SOURCE}/packaging/prometheus-alerts.yml",
                     f"--set-file=monitoring.dashboard={SOURCE}/packaging/grafana-dashboard.json",
                     input=json.dumps(self.values), check=False)
        self.assertEqual("STATUS: deployed" in output, check, output)
        if check:
            self.await_rollout(self.values["replicas"])
        return output

    def await_rollout(self, replicas):
        run("kubectl", "rollout", "status", "statefulset/db-aerolith", f"--timeout={TIMEOUT}s")
        wait_until(lambda: len(self.api.get("pods?labelSelector=app.kubernetes.io/name")["items"]) == replicas,
                   "the pods", 1)
        await_members(self.host(0), replicas)

    def evict(self, ordinal):
        name = f"db-aerolith-{ordinal}"
        return self.api.call("POST", f"{PODS}/{name}/eviction?dryRun=All", may_fail=[429],
                             body={"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})["code"]

    def test_life_of_a_release(self):
        tls = new_certificate(f"DNS:{self.SERVICE}")
        run("kubectl", "create", "secret", "tls", "tls", f"--cert={tls}/crt", f"--key={tls}/key")
        run("kubectl", "create", "secret", "generic", "backup", "--from-literal=passphrase=a long passphrase",
            "--from-literal=AWS_REGION=x")
        self.api.call("POST", f"/api/v1/namespaces/{NAMESPACE}/persistentvolumeclaims", {
            "metadata": {"name": "backups"},
            "spec": {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}})
        self.values = {"extraArgs": ["--memory-limit=512MB"], "monitoring": {"podMonitor": True},
                       "tls": {"secretName": "tls"}}
        self.assertIn("minimum", self.helm(replicas=2, check=False))
        password = "kubectl get secret db-aerolith -o go-template='{{.data.password | base64decode}}'"
        run("helm", "install", "db", SOURCE / "packaging/helm", "--values=-",
            input=json.dumps(self.values | {"replicas": 3}))
        os.environ["PGPASSWORD"] = run("sh", "-c", password)
        self.await_rollout(3)
        zones = "SELECT count(DISTINCT labels) FROM aerolith.nodes WHERE labels ~ 'region=eu.*zone=[abc]'"
        verified = f"dbname=postgres sslmode=verify-full sslrootcert={tls}/crt"
        self.assertEqual(sql(self.SERVICE, zones, database=verified), "3")
        self.assertIn("no pg_hba.conf entry",
                      sql(self.SERVICE, "", database="dbname=postgres sslmode=disable", check=False))
        self.assertTrue(self.kubelet.pod("db-aerolith-0").probe("livenessProbe"))
        load = Load(lambda: self.SERVICE)

        self.helm(replicas=6)
        self.helm(replicas=3)
        wait_until(lambda: len(self.api.get("persistentvolumeclaims")["items"]) == 4,
                   "the deletion of three volumes", 1)
        self.helm(replicas=4)
        run("helm", "rollback", "db", f"--timeout={TIMEOUT}s")
        self.await_rollout(3)

        self.helm(replicas=3, settings={"statement_timeout": 14000000},
                  backup={"to": "file:///backups", "claimName": "backups", "passphraseSecret": "backup",
                          "credentialsSecret": "backup"})
        for ordinal in range(3):
            self.assertEqual(sql(self.host(ordinal), "SHOW statement_timeout"), "14000s")
        wait_until(lambda: sql(self.SERVICE, "SHOW BACKUPS IN 'file:///backups'", check=False)[:1].isdigit(),
                   "a backup", 1)

        self.check_guards()
        self.replace_volume()
        load.check(map(self.host, range(3)))
        self.assertEqual(run("sh", "-c", password), os.environ["PGPASSWORD"])
        self.assertEqual(sum(pod.restarts for pod in self.kubelet.pods.values()), 1)

        run("helm", "uninstall", "db")
        wait_until(lambda: not self.api.get("pods?labelSelector=app.kubernetes.io/name")["items"],
                   "the end of the pods", 1)
        self.helm()
        load.verify([self.SERVICE])

    def replace_volume(self):
        number = sql(self.host(1), "SELECT node FROM aerolith.nodes WHERE is_self")
        run("kubectl", "delete", "persistentvolumeclaim/data-db-aerolith-1", "pod/db-aerolith-1")
        wait_until(lambda: sql(self.host(1), MEMBERS, check=False) == "3/4", "the new node", 1)
        self.kubelet.pod("db-aerolith-0").container.exec("aerolith", "cluster", "decommission", "--node", number)
        self.await_rollout(3)

    def check_guards(self):
        """While one node is down, neither an upgrade, an eviction nor a deletion stops a second one."""
        wait_until(lambda: self.evict(2) == 201, "the disruption budget", 1)
        down, deleted = self.kubelet.pod("db-aerolith-1"), self.kubelet.pod("db-aerolith-2")
        down.is_held = True
        down.container.signal("KILL")
        wait_until(lambda: self.evict(2) == 429, "the refusal of an eviction", 1)
        self.assertIn("pre-upgrade hooks failed", self.helm(settings={"work_mem": "9MB"}, check=False))
        self.assertIn("cannot spare a node", self.kubelet.pod("db-aerolith-before-upgrade").container.log())
        self.assertFalse(deleted.is_deleted)

        run("kubectl", "delete", "pod", deleted.name, "--wait=false")
        wait_until(lambda: deleted.container.log().count("before-stop: waiting") >= 2, "the hook")
        self.assertEqual(sql(self.host(2), "UPDATE account SET balance = balance WHERE id = 1 RETURNING id"), "1")
        down.is_held = False
        wait_until(lambda: self.kubelet.pod(deleted.name) is not deleted, "the new pod")
        self.await_rollout(3)


if __name__ == "__main__":
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        del os.environ[name]
    os.environ.update(PGPASSWORD=PASSWORD, PGUSER="postgres", PGDATABASE="postgres", PGPORT="5432",
                      PGCONNECT_TIMEOUT="10", PATH=f"/usr/lib/postgresql/15/bin:{os.environ['PATH']}:/usr/sbin")
    work.chmod(0o755)
    try:
        Image.unpack(ARTIFACTS / "aerolith-image.tar")
        Dns.start()
        unittest.main(argv=[sys.argv[0], "--verbose", *sys.argv[2:]], warnings="ignore")
    finally:
        shutil.rmtree(work, ignore_errors=True)
