"""Tests the HTTP and WebSocket transport with malformed, slow, huge and abandoned requests."""

import contextlib
import http.client
import json
import socket
import ssl

from api import BINARY, HANG_TIMEOUT, WORK, ApiNode, basic, equal, run, run_tests, wait_until
from probe import PATH, SCHEMA, probe, value

SLEEPERS = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"


def metric(name):
    return f"SELECT value FROM aerolith.node_metrics WHERE name = 'api_{name}'"


def send(node, text):
    connection = socket.create_connection(("127.0.0.1", node.api_port), HANG_TIMEOUT)
    connection.sendall(text.encode("latin-1"))
    return connection


def read_all(connection):
    with connection, connection.makefile("rb") as stream:
        return stream.read()


def head(*headers):
    return "\r\n".join([f"POST {PATH} HTTP/1.1", "Host: localhost", f"Authorization: {basic('postgres')}",
                        "Content-Type: application/json", *headers, "", ""])


def request(query, *headers):
    body = json.dumps({"query": query, "setup": "SELECT"})
    return head(f"Content-Length: {len(body)}", *headers) + body


def websocket(client, **headers):
    return client.websocket("/api/v1/graphql", "graphql-transport-ws", headers)


def initialized_websocket(client):
    link = websocket(client)
    link.send({"type": "connection_init"})
    link.receive()
    return link


def test_malformed_requests(node):
    chunked = "Transfer-Encoding: chunked"
    for status, text in [(400, "\x16\x03\x01"), (400, "GET / HTTP/1.1\r\n\r\n"), (400, "GET / HTTP/1.0\n\n"),
                         (400, "GET /%ff HTTP/1.0\r\n\r\n"), (400, "GET /?a=%00 HTTP/1.0\r\n\r\n"),
                         (400, head("Content-Length: 1", chunked)), (400, head(chunked, "Content-Length: 1")),
                         (400, head("Content-Length: 1", "Content-Length: 2")), (400, head("Content-Length: -1")),
                         (400, head("Transfer-Encoding: gzip")), (400, head(chunked) + "x\r\n"),
                         (400, head(chunked) + "1;" + "x" * 200000), (413, head(f"Content-Length: {2 ** 62}")),
                         (431, head("Long: " + "x" * 200000)), (431, "GET /" + "x" * 16384),
                         (404, f"GET /{'x' * 8000} HTTP/1.0\r\nAuthorization: Bearer {'x' * 8192}\r\n\r\n"),
                         (431, head(*(f"h{n}: x" for n in range(200)))),
                         (404, "GET /api/v1/sqlx HTTP/1.0\r\n\r\n")]:
        response = read_all(send(node, text))
        equal((text[:300], int(response.split()[1])), (text[:300], status))
        assert json.loads(response.partition(b"\r\n\r\n")[2])["code"]


def test_malformed_json(node):
    client = node.client()
    equal(client.post("/api/v1/sql", body='{"a" 1}').expect(400, "22P02").json["position"], 6)
    for sqlstate, body in [("54001", "[" * 100000), ("22003", "[" + "1e99999," * 999 + "1]"), ("22021", b'"\xff"')]:
        client.post("/api/v1/sql", body=body).expect(400, sqlstate)


def test_pipelining_and_continue(node):
    ignored_body = "POST /missing HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n"
    responses = read_all(send(node, ignored_body + request("1" + " " * 3000) * 50 + request("2", "Connection: close")))
    equal((responses.count(b"200 OK"), responses[-4:]), (51, b'"2"\n'))
    start, separator, body = request("3", "Expect: 100-continue", "Connection: close").partition("\r\n\r\n")
    connection = send(node, start + separator)
    equal(connection.recv(100), b"HTTP/1.1 100 Continue\r\n\r\n")
    connection.sendall(body.encode())
    equal(read_all(connection)[-4:], b'"3"\n')


def test_browser_policy(node):
    client = node.client()
    for headers in [{"Origin": "https://evil.example"}, {"Origin": "null"}, {"Host": "evil.example"}]:
        probe(client, headers=headers).expect(403, "42501")
        equal(websocket(client, **headers).status, 403)
    for headers in [{"Origin": node.url}, {"Host": "db.example:1"}]:
        value(client, headers=headers)
    allowed, stranger = {"Origin": "https://app.example"}, node.client(None)
    for response in [stranger.options(PATH, headers=allowed | {"Access-Control-Request-Method": "POST"}).expect(204),
                     probe(stranger, headers=allowed).expect(401), probe(client, headers=allowed).expect(200)]:
        equal(response.headers["Access-Control-Allow-Origin"], allowed["Origin"])


def test_abandoned_requests_are_cancelled(node):
    sleepers = [send(node, request("pg_sleep(10000)")) for _ in range(6)]
    node.wait_for(SLEEPERS, 2)
    value(node.create_user("other"))  # One role cannot take all sessions.
    sleepers += [send(node, request("pg_sleep(10000)").replace(basic("postgres"), basic("other"))) for _ in range(2)]
    node.wait_for(SLEEPERS, 3)
    value(node.create_user("third"))  # Nor can two.
    for connection in sleepers:
        connection.close()
    node.wait_for(SLEEPERS, 0)
    value(node.client())


def test_disconnect_during_one_long_call(node):
    matching = "SELECT count(*) FROM pg_stat_activity WHERE state = 'active' AND pid <> pg_backend_pid()"
    with send(node, request("repeat(chr(97), 30000000) LIKE chr(37) || repeat(chr(97) || chr(95), 500000) || chr(98)")):
        node.wait_for(matching, 1)
    node.wait_for(matching, 0)


def test_disconnect_behind_unread_input(node):
    with send(node, request("pg_sleep(10000)")) as connection:
        node.wait_for(SLEEPERS, 1)
        connection.sendall(b"X" * 80000)
    node.wait_for(SLEEPERS, 0)


def test_abandoned_websocket_queries_are_cancelled(node):
    link = websocket(node.client())
    link.send({"type": "connection_init"})
    link.send({"type": "subscribe", "id": "1",
               "payload": {"query": 'mutation { probe(query: "pg_sleep(10000)", setup: "SELECT") }'}})
    node.wait_for(SLEEPERS, 1)
    link.close()
    node.wait_for(SLEEPERS, 0)


def test_idle_connections_are_evicted(node):
    with contextlib.ExitStack() as stack:
        for _ in range(60):
            stack.enter_context(send(node, ""))
        value(node.client())
        node.wait_for(f"SELECT ({metric('connections')}) <= 20")


def test_websocket_frames(node):
    link = websocket(node.client(), **{"Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ=="})  # from RFC 6455
    equal(link.headers["Sec-WebSocket-Accept"], "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=")
    for first_byte, payload in [(0x01, b'{"type":'), (0x89, b"ping"), (0x00, b""), (0x80, b'"connection_init"}')]:
        link.send_frame(first_byte, payload)
    equal(link.receive()["type"], "connection_ack")
    link.send_frame(0x81, b'{"type":"ping"}' + b" " * 300000)
    equal(link.receive()["type"], "pong")
    for code, first_byte, payload in [(1000, 0x88, b""), (1002, 0x80, b""), (1002, 0xC1, b""), (1002, 0x09, b""),
                                      (1003, 0x82, b""), (1007, 0x81, b"\xff"), (1009, 0x81, b" " * 20000)]:
        link.close()
        link = websocket(node.client(None))
        link.send_frame(first_byte, payload)
        equal((link.receive(), link.close_code), (None, code))
    node.wait_for(metric("websockets"), 0)


def test_websockets_leave_connections_free(node):
    links = [websocket(node.client(None)) for _ in range(30)]
    links += [initialized_websocket(node.client()) for _ in range(16)]
    equal([link.close_code for link in links[30:]], [None] * 15 + [1013])
    value(node.client())
    links.append(initialized_websocket(node.create_user("watcher")))
    equal(links[-1].close_code, None)
    for link in links:
        link.close()
    node.wait_for(metric("websockets"), 0)


def test_slow_uploads_leave_connections_free(node):
    with contextlib.ExitStack() as stack:
        statuses = [stack.enter_context(send(node, head("Content-Length: 9", "Expect: 100-continue"))).recv(12)[-3:]
                    for _ in range(25)]
        equal(statuses, [b"100"] * 15 + [b"503"] * 10)
        value(node.create_user("latecomer"))
    wait_until(lambda: probe(node.client()).status == 200)


def test_one_role_cannot_take_all_buffers_or_backends(_):
    node = ApiNode("--memory-limit=2GB", "--max-connections=12", "--api-timeout", HANG_TIMEOUT)
    node.sql(SCHEMA, "ALTER ROLE postgres SET aerolith.api_max_request_size = '512MB'")
    large = "repeat('x', 9000000)" + " " * 200000
    with send(node, head(f"Content-Length: {200 << 20}")) as upload:
        for _ in range(193):
            upload.sendall(bytes(1 << 20))
        node.wait_for(metric("buffered"), 193 << 20)
        probe(node.client(), large).expect(503, "53200")
        value(node.client())
        equal(len(value(node.create_user("other"), large)), 9000000)
    node.wait_for(metric("buffered"), 0)
    for number in range(8):
        value(node.create_user(f"user{number}"))
    assert node.value(metric("sessions")) <= 6
    node.kill()


def test_stalled_clients_time_out(_):
    node = ApiNode("--api-timeout=1")
    node.sql(SCHEMA)
    stalled = [send(node, text) for text in ["", "GET /", head("Content-Length: 9"), request("repeat('x', 9000000)")]]
    with contextlib.suppress(ConnectionError):  # On a slow machine, the time to authenticate may be over.
        link = websocket(node.client())
        link.send({"type": "connection_init"})
        link.send_frame(0x01, b" " * 200000)
    equal(read_all(stalled[0]), b"")
    node.wait_for(metric("connections"), 0)
    node.wait_for(metric("buffered"), 0)
    node.kill()


def test_tls(_):
    run(BINARY, "cert", "--out", WORK)
    node = ApiNode("--certificate", WORK / "server.crt", "--key", WORK / "server.key")
    node.sql(SCHEMA)
    with contextlib.suppress(ConnectionError):
        assert b"HTTP" not in read_all(send(node, request("1")))
    client = node.client()
    client.connection = http.client.HTTPSConnection("127.0.0.1", node.api_port, timeout=HANG_TIMEOUT,
                                                    context=ssl.create_default_context(cafile=WORK / "server.crt"))
    equal(len(value(client, "repeat('x', 5000000)" + " " * 500000)), 5000000)
    equal(value(client, "ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"), "true")
    node.kill()


def test_shutdown(node):
    link, sleeper = websocket(node.client()), send(node, request("pg_sleep(10000)"))
    with send(node, head("Content-Length: 9")), send(node, "GET"):
        node.wait_for(SLEEPERS, 1)
        process = node.process
        node.stop()
    equal((process.returncode, link.receive(), link.close_code), (0, None, 1001))
    assert b"57P01" in read_all(sleeper) and node.log.read_text().endswith("stopped\n")


server = ApiNode("--io-threads=1", "--api-max-sessions=4", "--api-max-connections=20", "--api-hosts=db.example",
                 "--api-cors-origins=https://app.example", "--api-timeout", HANG_TIMEOUT)
server.sql(SCHEMA)
run_tests(server)
