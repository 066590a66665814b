"""A minimal client of the SQL port, for the parts of the protocol that Debian's libpq lacks."""

import socket
import ssl
import struct

from api import HANG_TIMEOUT


def tls_context(*protocols):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if protocols:
        context.set_alpn_protocols(protocols)
    return context


class SqlClient:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), HANG_TIMEOUT)
        self.received = {}  # the last body of each message type

    def request_tls(self):
        """Sends an SSLRequest, and returns the answer."""
        self.send(b"", struct.pack("!I", 80877103))
        return self.read(1)

    def start_tls(self, context):
        self.socket = context.wrap_socket(self.socket)
        return self

    def send(self, kind, body):
        self.socket.sendall(kind + struct.pack("!I", len(body) + 4) + body)
        return self

    def read(self, size):
        """Returns fewer bytes only if the server has closed the connection."""
        data = b""
        while len(data) < size and (more := self.socket.recv(size - len(data))):
            data += more
        return data

    def until(self, kinds):
        """Reads up to a message of one of these types, or an error. Returns the SQLSTATE of an error."""
        while header := self.read(5):
            kind, size = struct.unpack("!cI", header)
            self.received[kind] = body = self.read(size - 4)
            if kind == b"E":
                return body.split(b"\0C")[1][:5].decode()
            if kind in kinds:
                return None
        return "closed"

    def start_up(self, user="postgres", minor=0, **parameters):
        parameters = {"user": user, "database": "postgres"} | parameters
        text = "".join(f"{name}\0{value}\0" for name, value in parameters.items())
        return self.send(b"", struct.pack("!HH", 3, minor) + text.encode() + b"\0")

    def query(self, sql):
        return self.send(b"Q", sql.encode() + b"\0")

    def value(self, sql):
        """Returns the text of the only column in the last row."""
        assert self.query(sql).until(b"Z") is None, self.received[b"E"]
        return self.received[b"D"][6:].decode()


def cancel(port, process_id_and_key):
    """Sends a CancelRequest, and waits until the server has handled it."""
    assert SqlClient(port).send(b"", struct.pack("!I", 80877102) + process_id_and_key).read(1) == b""
