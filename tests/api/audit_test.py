"""The audit records of HTTP requests and watches, and the scope of login throttling (docs/guides/audit.md)."""

import psycopg2

from api import PASSWORD, ApiNode, Client, basic, equal, free_port, run_tests
from watching import JWT_OPTIONS, Watch, create_collection, member_token

REST = "/api/v1/rest"
MONITORING_PORT = free_port()


def records(node, table):
    return [text for text, in node.sql("SELECT concat_ws(' ', class, login, identity, committed) FROM aerolith.audit_log "
                                       f"WHERE object_name = 'public.{table}' AND login <> 'postgres' ORDER BY position")]


def test_requests(node):
    node.sql("CREATE TABLE note (body text)", "GRANT ALL ON note TO auditor", "GRANT SELECT, INSERT ON note TO PUBLIC",
             """CREATE FUNCTION forge() RETURNS bigint LANGUAGE plpgsql AS $$BEGIN
                    SET LOCAL request.jwt.claims = '{"sub": "bob"}'; RETURN (SELECT count(*) FROM note); END$$""")
    ann, bob = (node.client(token=member_token(name)) for name in ("ann", "bob"))
    clerk = node.create_user("clerk")
    script = node.client(token=node.value("SELECT aerolith.create_api_token('clerk', 'nightly')"))
    for client in ann, ann, bob, script:
        client.get(f"{REST}/note?body=eq.hush").expect(200)
    ann.post(f"{REST}/rpc/forge", {}).expect(403, "42501")
    clerk.post(f"{REST}/rpc/forge", {}).expect(200)
    bob.post(f"{REST}/note", {"body": "hush"}).expect(201)
    bob.delete(f"{REST}/note?body=eq.hush").expect(403)
    equal(records(node, "note"), [
        "READ member jwt:ann", "READ member jwt:ann", "READ member jwt:bob", "READ clerk token:nightly",
        "READ clerk password:clerk", "WRITE member jwt:bob t", "DENIAL member jwt:bob"])
    equal(node.value("SELECT accesses FROM aerolith.who_accessed WHERE identity = 'jwt:ann'"), 2)
    equal(node.sql("SELECT a FROM aerolith.audit_log a WHERE a::text ~ 'hush'"), [])


def test_watch(node):
    create_collection(node, "orders")
    node.sql("GRANT SELECT ON orders TO auditor")
    watch = Watch(node.client(token=member_token("eve")), "orders")
    equal(watch.socket.receive()["op"], "progress")
    equal(records(node, "orders"), ["READ member jwt:eve"])
    node.sql("INSERT INTO orders (id, doc) VALUES ('a', '{}')")
    watch.expect("insert a")
    equal(records(node, "orders"), ["READ member jwt:eve"] * 2)


def test_guesses_lock_out_only_their_origin(node):
    def status(password, address):
        client = Client(MONITORING_PORT, basic("postgres", password))
        client.connection.source_address = (address, 0)
        return client.get("/metrics/tenants").status

    equal({status(guess, "127.0.0.1") for guess in [*range(10), PASSWORD]}, {401})
    equal(status(PASSWORD, "127.0.0.2"), 200)
    psycopg2.connect(host="127.0.0.1", port=node.port, user="postgres", password=PASSWORD).close()


# With one I/O thread, all connections share their sessions.
server = ApiNode("--io-threads=1", "--http-port", MONITORING_PORT, *JWT_OPTIONS)
server.sql("CREATE ROLE member", "CREATE ROLE auditor", "ALTER ROLE ALL SET pgaudit.role = auditor",
           "ALTER SYSTEM SET aerolith.failed_login_window = '1h'", "ALTER SYSTEM SET aerolith.watch_retention = '40s'")
server.stop()
(server.data / "pg_hba.conf").write_text("local all all trust\nhost all all all scram-sha-256\n")
server.start()
run_tests(server)
