"""Starts a private MongoDB, and sends it commands. Implements only the BSON types that the benchmarks need."""

import contextlib
import os
import shutil
import socket
import struct

from servers import WORK, Server, run

FIXED_SIZE = {1: "<d", 8: "<?", 9: "<q", 16: "<i", 17: "<Q", 18: "<q"}


def encode(document):
    body = b""
    for key, value in document.items() if isinstance(document, dict) else enumerate(document):
        kind = {float: 1, str: 2, dict: 3, list: 4, bool: 8, type(None): 10, int: 16}[type(value)]
        if kind == 16 and not -2 ** 31 <= value < 2 ** 31:
            kind = 18
        body += bytes([kind]) + f"{key}\0".encode()
        if kind in FIXED_SIZE:
            body += struct.pack(FIXED_SIZE[kind], value)
        elif kind == 2:
            body += struct.pack("<i", len(value.encode()) + 1) + value.encode() + b"\0"
        elif kind != 10:
            body += encode(value)
    return struct.pack("<i", len(body) + 5) + body + b"\0"


def decode(data, at):
    document = {}
    at += 4
    while kind := data[at]:
        start = data.index(0, at) + 1
        value, size = None, 0
        if kind in FIXED_SIZE:
            value, size = struct.unpack_from(FIXED_SIZE[kind], data, start)[0], struct.calcsize(FIXED_SIZE[kind])
        elif kind != 10:
            size = struct.unpack_from("<i", data, start)[0] + (4 if kind == 2 else 0)
            value = data[start + 4:start + size - 1].decode() if kind == 2 else decode(data, start)
        document[data[at + 1:start - 1].decode()] = list(value.values()) if kind == 4 else value
        at = start + size
    return document


def message(**command):
    """Returns an OP_MSG request."""
    body = encode(command | {"$db": command.get("$db", "bench")})
    return struct.pack("<5ib", len(body) + 21, 1, 0, 2013, 0, 0) + body


def read_reply(stream):
    return stream.read(int.from_bytes(stream.read(4), "little") - 4)


class MongoDb(Server):
    def __init__(self, binary):
        super().__init__()
        self.data.mkdir()
        self.command = [binary, "--dbpath", self.data, "--port", self.port, "--bind_ip", "127.0.0.1", "--nounixsocket",
                        "--quiet", "--setParameter", "diagnosticDataCollectionEnabled=false"]
        self.start()

    def answers(self):
        assert self.process.poll() is None, self.log.read_text()[-2000:]
        with contextlib.suppress(ConnectionError):
            self.socket = socket.create_connection(("127.0.0.1", self.port))
            return True
        return False

    def send(self, **command):
        self.socket.sendall(message(**command))
        return decode(read_reply(self.socket.makefile("rb")), 17)

    def run(self, **command):
        """Like send(), for a command that must succeed."""
        reply = self.send(**command)
        assert reply["ok"] and "writeErrors" not in reply, (command, reply)
        return reply


def start():
    """Returns the server of MONGOD or of conda-forge, or None if neither is available."""
    binary = os.environ.get("MONGOD")
    if not binary and shutil.which("micromamba"):
        run("micromamba", "create", "-qy", "--prefix", WORK / "conda", "--override-channels", "-c", "conda-forge",
            "mongodb")
        binary = WORK / "conda/bin/mongod"
    print("MongoDB:", run(binary, "--version").splitlines()[0] if binary else "skipped; set MONGOD")
    return binary and MongoDb(binary)
