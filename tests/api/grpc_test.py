"""The gRPC service over TLS, through a client that learns all message types by reflection."""

import json
import socket

import grpc
from google.protobuf import descriptor_pb2, message_factory

from api import HANG_TIMEOUT, WORK, GrpcNode, basic, equal, run, run_tests

SERVICE = "aerolith.v1.Collections"


class Stub:
    """Calls the methods of a service with dictionaries."""

    def __init__(self, channel, files, service, authorization=None):
        self.channel, self.service = channel, service
        self.types = message_factory.GetMessages(files)
        self.methods = {method.name: method for file in files for each in file.service for method in each.method}
        self.metadata = [("authorization", authorization)] if authorization else []

    def __getattr__(self, name):
        method = self.methods[name]
        request, response = (self.types[each[1:]] for each in (method.input_type, method.output_type))
        kind = "_".join("stream" if each else "unary" for each in (method.client_streaming, method.server_streaming))
        call = getattr(self.channel, kind)(
            f"/{self.service}/{name}", lambda each: each if isinstance(each, bytes) else request(**each).SerializeToString(),
            response.FromString)
        return lambda raw=None, **fields: call(raw or fields, metadata=self.metadata, timeout=HANG_TIMEOUT)


class TlsNode(GrpcNode):
    def __init__(self):
        key, certificate = WORK / "key.pem", WORK / "certificate.pem"
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", key,
            "-out", certificate, "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1")
        super().__init__("--certificate", certificate, "--key", key, "--api-max-connections", "40")
        self.channel = grpc.secure_channel(f"127.0.0.1:{self.grpc_port}", grpc.ssl_channel_credentials(
            certificate.read_bytes()), [("grpc.enable_http_proxy", 0)])
        grpc.channel_ready_future(self.channel).result(HANG_TIMEOUT)
        self.reflection = self.standard("grpc/reflection/v1alpha/reflection.proto", "ServerReflection")
        found = self.reflect(file_containing_symbol=SERVICE).file_descriptor_response.file_descriptor_proto
        self.files = [descriptor_pb2.FileDescriptorProto.FromString(each) for each in found]

    def standard(self, proto, service):
        run("protoc", "-I/usr/share/grpc-proto", "-o", WORK / "descriptors", proto)
        files = descriptor_pb2.FileDescriptorSet.FromString((WORK / "descriptors").read_bytes()).file
        return Stub(self.channel, files, f"{files[0].package}.{service}")

    def reflect(self, **request):
        return list(self.reflection.ServerReflectionInfo(iter([request])))[0]

    def stub(self, user="postgres", *password):
        return Stub(self.channel, self.files, SERVICE, user and basic(user, *password))


def fails(code, sqlstate, call, *arguments, **fields):
    try:
        call(*arguments, **fields)
    except grpc.RpcError as error:
        actual = error.code().name, dict(error.trailing_metadata()).get("sqlstate")
        assert actual[0] == code and sqlstate in (None, actual[1]), f"expected {code} {sqlstate} but got {actual} {error}"
        return
    raise AssertionError(f"expected {code}")


def test_reflection_and_health(node):
    assert SERVICE in [each.name for each in node.reflect(list_services="").list_services_response.service]
    health = node.standard("grpc/health/v1/health.proto", "Health")
    equal([health.Check(service=name).status for name in ("", SERVICE)], [1, 1])
    equal([next(health.Watch(service=name)).status for name in ("", "other")], [1, 3])
    fails("NOT_FOUND", None, health.Check, service="other")
    with grpc.insecure_channel(f"127.0.0.1:{node.grpc_port}", [("grpc.enable_http_proxy", 0)]) as plain:
        fails("UNAVAILABLE", None, Stub(plain, node.files, SERVICE, basic("postgres")).List)


def test_documents(node):
    api = node.stub()
    api.Create(collection="c")
    fails("ALREADY_EXISTS", "42P07", api.Create, collection="c")
    equal(list(api.List().collections), ["c"])
    etag = api.Write(collection="c", change={"id": "a", "json": '{"n": 12345678901234567890}'}).etag
    patch = {"op": "PATCH", "id": "a", "json": '{"m": 1}', "if_match": [etag]}
    equal(api.Write(collection="c", change=patch).version, 2)
    equal(json.loads(api.Get(collection="c", id="a").json), {"n": 12345678901234567890, "m": 1})
    insert = {"op": "INSERT", "id": "b", "json": '{"n": 2}'}
    fails("FAILED_PRECONDITION", None, api.Batch, collection="c", changes=[insert, patch])
    fails("NOT_FOUND", "P0002", api.Get, collection="c", id="b")
    equal(api.Batch(collection="c", changes=[insert]).documents[0].id, "b")
    query = {"collection": "c", "filter": '{"n": {"$gt": 1}}', "sort": '{"n": 1}', "limit": 1}
    page = api.Query(**query)
    equal([each.id for each in (*page.documents, *api.Query(**query, after=page.next).documents)], ["b", "a"])
    api.Write(collection="c", change={"op": "DELETE", "id": "a"})
    equal(json.loads(api.Statistics(collection="c").json)["documents"], 1)


def test_import_and_export(node):
    api = node.stub()
    api.Create(collection="bulk")
    documents = [{"_id": f"{n:04}", "text": "x" * 300} for n in range(1000)]
    data = "".join(json.dumps(each) + "\n" for each in documents).encode()
    messages = [{"collection": "bulk"}, *({"data": data[at:at + 7001]} for at in range(0, len(data), 7001))]
    fails("INVALID_ARGUMENT", "08P01", api.Import, iter(messages))
    equal(api.Import(iter([*messages, {"last": True}])).imported, 1000)
    exported = b"".join(each.data for each in api.Export(collection="bulk"))
    equal(sorted(map(json.loads, exported.splitlines()), key=lambda each: each["_id"]), documents)
    result = api.Aggregate(collection="bulk", pipeline='[{"$skip": 1}, {"$count": "n"}]')
    equal([json.loads(each.data) for each in result], [{"n": 999}])
    fails("UNIMPLEMENTED", "0A000", list, api.Aggregate(collection="bulk", pipeline='[{"$out": "x"}]'))
    api.Drop(collection="bulk")


def test_access_and_bad_input(node):
    node.create_user("reader")
    node.sql("ALTER ROLE reader SET aerolith.api_max_request_size = '64kB'")
    fails("UNAUTHENTICATED", "28000", node.stub(None).List)
    fails("UNAUTHENTICATED", "28P01", node.stub("reader", "wrong").List)
    fails("UNAUTHENTICATED", None, Stub(node.channel, node.files, SERVICE, "Bearer " + "x" * 8192).List)
    twice = node.channel.stream_unary(f"/{SERVICE}/List")
    fails("INVALID_ARGUMENT", "08P01", twice, iter([b"", b""]), metadata=node.stub().metadata)
    fails("PERMISSION_DENIED", "42501", node.stub("reader").Get, collection="c", id="b")
    fails("RESOURCE_EXHAUSTED", "54000", node.stub("reader").Get, collection="c", id="b" * 70000)
    fails("NOT_FOUND", "3F000", node.stub().Get, collection="pg_catalog.pg_authid", id="b")
    for change in ({"id": "a", "json": "{"}, {"id": "a", "json": "[" * 100000}, {"id": "\0", "json": "{}"}, {"op": 9}):
        fails("INVALID_ARGUMENT", None, node.stub().Write, collection="c", change=change)
    fails("INVALID_ARGUMENT", "22P03", node.stub().Get, b"\xff")


def test_rate_limit(node):
    node.create_user("limited")
    node.sql("ALTER ROLE limited SET aerolith.api_rate_limit = 1")
    api = node.stub("limited")
    fails("RESOURCE_EXHAUSTED", None, lambda: [api.List() for _ in range(1000)])
    node.stub().List()


def test_share_of_calls(node):
    node.create_user("greedy")
    node.sql("GRANT SELECT ON c TO greedy")
    calls = []
    for _ in range(30):
        calls.append(node.stub("greedy").Watch(collection="c"))
        next(calls[-1])
    fails("RESOURCE_EXHAUSTED", "53400", node.stub("greedy").List)
    node.stub().List()
    node.sql("REVOKE SELECT ON c FROM greedy", "UPDATE c SET doc = doc")
    for call in calls:
        fails("PERMISSION_DENIED", "42501", list, call)


def test_silent_connections_make_room(node):
    watch = node.stub().Watch(collection="c")
    next(watch)
    silent = [socket.create_connection(("127.0.0.1", node.grpc_port)) for _ in range(60)]
    credentials = grpc.ssl_channel_credentials((WORK / "certificate.pem").read_bytes())
    options = [("grpc.enable_http_proxy", 0), ("grpc.use_local_subchannel_pool", 1)]
    with grpc.secure_channel(f"127.0.0.1:{node.grpc_port}", credentials, options) as channel:
        Stub(channel, node.files, SERVICE, basic("postgres")).List()
    node.sql("UPDATE c SET doc = doc")
    next(event for event in watch if event.op == event.UPDATE)
    watch.cancel()
    for each in silent:
        each.close()


def test_cancellation(node):
    holder = node.connect()
    holder.cursor().execute("BEGIN; LOCK c")
    waiting = "SELECT count(*) FROM pg_locks WHERE NOT granted"
    call = node.stub().Export(collection="c")
    node.wait_for(waiting, 1)
    call.cancel()
    node.wait_for(waiting, 0)
    holder.close()


def test_watch(node):
    node.sql("GRANT SELECT ON c TO reader", "ALTER TABLE c ENABLE ROW LEVEL SECURITY",
             "CREATE POLICY p ON c USING (id <> 'hidden')")
    call = node.stub("reader").Watch(collection="c", filter='{"n": 1}')
    start = next(call).resume
    for key, n in (("hidden", 1), ('"é', 1), ('"é', 2)):
        node.stub().Write(collection="c", change={"id": key, "json": json.dumps({"n": n})})
    events = (event for event in call if event.op != event.PROGRESS)
    inserted, deleted = next(events), next(events)
    equal((inserted.op, deleted.op), (inserted.INSERT, deleted.DELETE))
    equal((deleted.document.id, deleted.document.version, deleted.document.json), ('"é', 1, '{"n": 1}'))
    node.sql("REVOKE SELECT ON c FROM reader", "DELETE FROM c")
    fails("PERMISSION_DENIED", "42501", next, events)
    node.sql("GRANT SELECT ON c TO reader")
    resumed = node.stub("reader").Watch(collection="c", resume=start)
    equal(next(event for event in resumed if event.op != event.PROGRESS), inserted)
    node.stop()
    fails("UNAVAILABLE", None, list, resumed)
    assert node.log.read_text().rstrip().endswith("stopped")


run_tests(TlsNode())
