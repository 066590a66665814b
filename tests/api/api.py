"""Starts servers with the API enabled, and provides HTTP and WebSocket clients. See README.md."""

import base64
import http.client
import json as jsonlib
import socket
import struct
import sys
import urllib.parse
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "replication"))
from servers import (BINARY, HANG_TIMEOUT, WORK, Cluster, Node, equal, free_port, run, run_tests,  # noqa: E402,F401
                     spawn, wait_until)

PASSWORD = "secret"


def basic(user, password=PASSWORD):
    """Returns the Authorization header for a password."""
    return "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()


class Response:
    def __init__(self, response):
        self.status, self.headers, self.body = response.status, response.headers, response.read()

    @property
    def json(self):
        return jsonlib.loads(self.body)

    def expect(self, status, sqlstate=None):
        """Checks the status and, if given, the code in the body. Returns the response."""
        assert self.status == status and (sqlstate is None or self.json["code"] == sqlstate), \
            f"expected {status} {sqlstate or ''} but got {self.status} {self.body[:1000]!r}"
        return self


class Client:
    """An HTTP client with one keep-alive connection. Create another one after a server restart."""

    def __init__(self, port, authorization=None):
        self.port = port
        self.headers = {"Authorization": authorization} if authorization else {}
        self.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=HANG_TIMEOUT)

    def request(self, method, path, json=None, *, body=None, query=None, headers=None):
        """Sends `json`, or `body`: a string, bytes, or an iterator of bytes, which is sent chunked."""
        body = body if json is None else jsonlib.dumps(json)
        content = {} if body is None else {"Content-Type": "application/json"}
        self.connection.request(method, path + ("?" + urllib.parse.urlencode(query) if query else ""),
                                body.encode() if isinstance(body, str) else body,
                                self.headers | content | (headers or {}))
        return Response(self.connection.getresponse())

    def __getattr__(self, method):
        """Provides get(), post(), put(), patch(), delete(), head() and options()."""
        return lambda *arguments, **options: self.request(method.upper(), *arguments, **options)

    def websocket(self, path, subprotocol=None, headers=None):
        protocol = {"Sec-WebSocket-Protocol": subprotocol} if subprotocol else {}
        return WebSocket(self.port, path, self.headers | protocol | (headers or {}))


class WebSocket:
    """A WebSocket client for JSON messages. `status` is 101 if the server accepted the handshake."""

    def __init__(self, port, path, headers):
        self.socket = socket.create_connection(("127.0.0.1", port), HANG_TIMEOUT)
        headers = {"Host": f"127.0.0.1:{port}", "Upgrade": "websocket", "Connection": "Upgrade",
                   "Sec-WebSocket-Version": 13, "Sec-WebSocket-Key": "A" * 22 + "=="} | headers
        lines = [f"GET {path} HTTP/1.1", *(f"{name}: {value}" for name, value in headers.items()), "", ""]
        self.socket.sendall("\r\n".join(lines).encode())
        self.input = self.socket.makefile("rb")
        if not (status_line := self.input.readline()):
            raise ConnectionError("the server closed the connection during the handshake")
        self.status = int(status_line.split()[1])
        self.headers = http.client.parse_headers(self.input)
        self.close_code = None

    def send(self, message):
        self.send_frame(0x81, jsonlib.dumps(message).encode())

    def send_frame(self, first_byte, payload):
        size = len(payload)
        length = (bytes([128 + size]) if size < 126 else
                  struct.pack("!BH", 254, size) if size < 65536 else struct.pack("!BQ", 255, size))
        self.socket.sendall(bytes([first_byte]) + length + bytes(4) + payload)

    def receive(self):
        """Returns the next message, or None if the connection has closed. A close frame sets `close_code`."""
        while len(head := self.input.read(2)) == 2:
            size = head[1] if head[1] < 126 else int.from_bytes(self.input.read(2 if head[1] == 126 else 8), "big")
            payload = self.input.read(size)
            if head[0] == 0x81 and len(payload) == size:
                return jsonlib.loads(payload)
            if head[0] == 0x89:
                self.send_frame(0x8A, payload)
            if head[0] == 0x88:
                self.close_code = int.from_bytes(payload[:2], "big")
                break
        return None

    def close(self):
        self.input.close()
        self.socket.close()


class ApiNode(Node):
    """A server whose API exposes `schemas` of the database postgres. The superuser's password is PASSWORD."""

    def __init__(self, *options, schemas="public", start=True):
        self.api_port = free_port()
        self.url = f"http://127.0.0.1:{self.api_port}"
        super().__init__("--api-port", self.api_port, "--api-schemas", schemas, *options, start=start)
        if start:
            self.sql(f"ALTER ROLE postgres PASSWORD '{PASSWORD}'")

    def answers(self):
        """Also checks the API port, which the server opens after the SQL port."""
        with socket.socket() as probe:
            return super().answers() and probe.connect_ex(("127.0.0.1", self.api_port)) == 0

    def client(self, user="postgres", password=PASSWORD, *, token=None):
        """Returns a client that sends a password or a bearer token. With user=None it is anonymous."""
        return Client(self.api_port, f"Bearer {token}" if token else user and basic(user, password))

    def create_user(self, name):
        """Creates a role with LOGIN and no privileges, and returns its client."""
        self.sql(f"CREATE ROLE {name} LOGIN PASSWORD '{PASSWORD}'")
        return self.client(name)


class ConsoleNode(ApiNode):
    """An ApiNode that also has a monitoring port."""

    def __init__(self, *options, **keywords):
        self.http_port = free_port()
        super().__init__("--http-port", self.http_port, *options, **keywords)


class GrpcNode(ApiNode):
    """An ApiNode that also serves gRPC."""

    def __init__(self, *options, **keywords):
        self.grpc_port = free_port()
        super().__init__("--api-grpc-port", self.grpc_port, *options, **keywords)


class ApiCluster(Cluster):
    """A cluster whose `nodes` are ApiNodes."""

    node_class = ApiNode

    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self.sql(f"ALTER ROLE postgres PASSWORD '{PASSWORD}'")
