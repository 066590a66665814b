"""Compares the server's CPU time per request for collections over HTTP, a prepared statement, and MongoDB.

One client sends prebuilt requests on eight TCP connections, with one request in flight on each. The servers take turns
in each round. Inserts are durable in both servers: MongoDB gets the write concern j: true. Both have an index on the
queried field. Each HTTP request carries a password; MongoDB runs without authentication. MongoDB is the
program in MONGOD, or is installed from conda-forge if micromamba is in PATH.
"""

import argparse
import json
import os
import random
import socket
import statistics
import struct
import time

import document_model
import mongodb
from api import BINARY, PASSWORD, ApiNode, basic, run

CONNECTIONS = 8
MATCHES = 10
COLLECTION = "/api/v1/collections/bench"

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("binary")
parser.add_argument("--short", action="store_true", help="run three small rounds instead of five large ones")
parser.add_argument("--requests", type=int, help="requests in each measurement; four times as many documents exist")
parser.add_argument("--check-model", action="store_true", help="only compare the tests' model of queries with MongoDB")
options = parser.parse_args()
requests = options.requests or (3_200 if options.short else 40_000)
requests += -requests % (CONNECTIONS * MATCHES)
loaded = 4 * requests


def document(number):
    return {"_id": f"{number:09}", "customer": number % (loaded // MATCHES), "status": "paid",
            "note": f"order {number} " * 8,
            "address": {"city": "London", "zip": number % 9973},
            "items": [{"sku": f"s{number % 97}", "price": 12.5}] * 2}


class Target:
    """Builds the requests of one protocol, and sends them."""

    def __init__(self, server, port):
        self.server, self.port = server, port

    def connect(self):
        return socket.create_connection(("127.0.0.1", self.port)).makefile("rwb")

    def measure(self, messages, documents):
        """Returns the server's CPU microseconds per request, and the requests per second."""
        streams = [self.connect() for _ in range(CONNECTIONS)]
        clock = ~self.server.process.pid << 3 | 2  # clock_getcpuclockid(), which Python lacks
        cpu, start = time.clock_gettime(clock), time.monotonic()
        for at in range(0, len(messages), CONNECTIONS):
            for stream, message in zip(streams, messages[at:at + CONNECTIONS]):
                stream.write(message)
                stream.flush()
            for stream in streams:
                reply = self.read(stream)
                assert reply.count(b"London") == documents, reply
        return (time.clock_gettime(clock) - cpu) * 1e6 / len(messages), len(messages) / (time.monotonic() - start)


class Http(Target):
    def request(self, method, path, body=None):
        body = json.dumps(body) if body else ""
        return (f"{method} {COLLECTION}/{path} HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: {basic('postgres')}\r\n"
                + (f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n" if body else "")
                + f"\r\n{body}").encode()

    def get(self, wanted):
        return self.request("GET", "documents/" + wanted["_id"])

    def query(self, wanted):
        return self.request("POST", "query", {"filter": {"customer": wanted["customer"]}})

    def insert(self, new):
        return self.request("POST", "documents", new)

    def read(self, stream):
        reply = stream.read1(65536)
        assert reply.startswith(b"HTTP/1.1 20"), reply
        head, body = reply.split(b"\r\n\r\n", 1)
        return body + stream.read(int(head.lower().split(b"content-length:")[1].split()[0]) - len(body))


class Prepared(Target):
    def packet(self, kind, body=b""):
        return kind + struct.pack("!i", len(body) + 4) + body

    def connect(self):
        """Lets libpq log in and prepare the statement, and then uses its socket."""
        connection = self.server.connect(host="127.0.0.1", password=PASSWORD, sslmode="disable")
        connection.cursor().execute("PREPARE s AS SELECT doc FROM bench WHERE id = $1")
        raw = socket.socket(fileno=os.dup(connection.fileno()))
        raw.setblocking(True)
        stream = raw.makefile("rwb")
        stream.owner = connection
        return stream

    def get(self, wanted):
        """Returns the messages of libpq's PQexecPrepared()."""
        bind = b"\0s\0" + struct.pack("!hhi9sh", 0, 1, 9, wanted["_id"].encode(), 0)
        return self.packet(b"B", bind) + self.packet(b"D", b"P\0") + self.packet(b"E", bytes(5)) + self.packet(b"S")

    def read(self, stream):
        reply = b""
        while not reply.endswith(b"Z\0\0\0\5I"):
            chunk = stream.read1(65536)
            assert chunk, reply
            reply += chunk
        return reply


class Mongo(Target):
    def get(self, wanted):
        return mongodb.message(find="bench", filter={"_id": wanted["_id"]}, limit=1, singleBatch=True)

    def query(self, wanted):
        return mongodb.message(find="bench", filter={"customer": wanted["customer"]})

    def insert(self, new):
        return mongodb.message(insert="bench", documents=[new], writeConcern={"w": 1, "j": True})

    def read(self, stream):
        reply = mongodb.read_reply(stream)
        assert b"errmsg" not in reply, reply
        return reply


def check_model(server):
    generator = document_model.Generator(int(os.environ.get("AEROLITH_SEED", 1)))
    documents = generator.documents(100)
    server.run(insert="model", documents=documents)
    for _ in range(requests):
        query = conditions, sort, projection = generator.filter(), generator.sort(), generator.projection()
        reply = server.run(find="model", filter=conditions, sort=document_model.total_order(sort),
                           projection=projection)
        assert reply["cursor"]["firstBatch"] == document_model.find(documents, *query), query
    print(f"the model agrees with MongoDB on {requests} queries")


def load(mongo):
    node = ApiNode()
    client = node.client()
    client.post("/api/v1/collections", {"name": "bench", "indexes": [{"keys": {"customer": 1}}]}).expect(201)
    client.post(f"{COLLECTION}/import", body="\n".join(json.dumps(document(n)) for n in range(loaded))).expect(200)
    node.sql("ANALYZE bench")
    targets = {"HTTP": Http(node, node.api_port), "prepared statement": Prepared(node, node.port)}
    if mongo:
        mongo.run(createIndexes="bench", indexes=[{"key": {"customer": 1}, "name": "customer"}])
        for start in range(0, loaded, 5000):
            mongo.run(insert="bench", documents=[document(n) for n in range(start, min(start + 5000, loaded))])
        targets["MongoDB"] = Mongo(mongo, mongo.port)
    return targets


def compare(targets, operation, returned):
    """Prints the medians of all rounds but the first, which warms up the caches."""
    results = {name: [] for name, target in targets.items() if hasattr(target, operation)}
    for turn in range(4 if options.short else 6):
        for name, rounds in results.items():
            numbers = (range(loaded + turn * requests, loaded + (turn + 1) * requests) if operation == "insert" else
                       range(loaded) if (operation, turn) == ("get", 0) else random.choices(range(loaded), k=requests))
            build = getattr(targets[name], operation)
            rounds.append(targets[name].measure([build(document(number)) for number in numbers], returned))
    medians = {name: [statistics.median(column) for column in zip(*rounds[1:])] for name, rounds in results.items()}
    for name, (cpu, rate) in medians.items():
        ratio = "" if name == "HTTP" else f"   HTTP is x {cpu / medians['HTTP'][0]:.2f} by CPU"
        print(f"{operation:7} {name:19} {cpu:7.1f} us of server CPU {rate:8.0f} requests/s{ratio}")


print(run(BINARY, "version").strip())
if options.check_model:
    check_model(mongodb.start())
else:
    servers = load(mongodb.start())
    for workload in [("get", 1), ("query", MATCHES), ("insert", 0)]:
        compare(servers, *workload)
