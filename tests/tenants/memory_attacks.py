"""Ways in which an ordinary role, or a client without credentials, can make a node hold memory. See memory_test.py."""

import contextlib
import itertools
import json
import socket
import struct

import psycopg2

from api import PASSWORD, basic

MB = 1 << 20
REFUSALS = ("53200", "53000", "53300", "53400", "54000")
ATTACKS = {}


class Attacker:
    """The connections of the role `app` to one node. An attack tries to hold `volume` bytes, in pieces of `size`."""

    numbers = itertools.count()

    def __init__(self, node, volume, size):
        self.node, self.volume, self.size = node, volume, size
        self.open = contextlib.ExitStack()
        self.text = f"repeat('x', {size})"

    def steps(self, size=None):
        """Returns a unique number for each piece of the volume."""
        return itertools.islice(self.numbers, max(self.volume // (size or self.size), 1))

    def session(self, *statements):
        connection = self.node.database("postgres", "app").connect()
        self.open.callback(connection.close)
        cursor = connection.cursor()
        for statement in statements:
            cursor.execute(statement)
        return cursor

    def repeat(self, statement, *first, size=None):
        """Runs `statement` for each piece in one session. {n} is the number of the piece."""
        cursor = self.session(*first)
        for number in self.steps(size):
            cursor.execute(statement.replace("{n}", str(number)))

    def socket(self, port):
        return self.open.enter_context(socket.create_connection(("127.0.0.1", port)))

    def raw_session(self):
        """Returns a socket that has logged in."""
        peer = self.socket(self.node.port)
        startup = struct.pack("!i", 3 << 16) + b"user\0app\0database\0postgres\0\0"
        peer.sendall(struct.pack("!i", len(startup) + 4) + startup)
        read_until_ready(peer)
        return peer

    def run(self, name):
        """Runs an attack until it ends or is refused. Returns the SQLSTATE, "closed", or None."""
        try:
            ATTACKS[name](self)
        except psycopg2.Error as error:
            assert error.pgcode in (*REFUSALS, None), f"{name}: {error.pgcode} {error}"
            return error.pgcode or "closed"
        except ConnectionError:
            return "closed"
        return None


def message(kind, body):
    return kind + struct.pack("!i", len(body) + 4) + body


def read_until_ready(peer):
    """Returns the bytes up to ReadyForQuery."""
    received = bytearray()
    while received[-6:-1] != b"Z\0\0\0\5":
        if not (more := peer.recv(1 << 16)):
            raise ConnectionError(bytes(received[-200:]))
        received += more
    return bytes(received)


def attack(function):
    ATTACKS[function.__name__] = function


@attack
def settings(a):
    a.repeat(f"SELECT length(set_config('my.a{{n}}', {a.text}, false))")


@attack
def settings_in_one_statement(a):
    a.session(f"SELECT count(set_config('my.a' || i, {a.text}, false)) FROM generate_series(1, {a.volume // a.size}) i")


@attack
def savepoints(a):
    a.repeat(f"SAVEPOINT s; SELECT length(set_config('my.a', {a.text} || {{n}}, true))", "BEGIN")


@attack
def prepared_statements(a):
    a.repeat(f"DO $$BEGIN EXECUTE format('PREPARE p{{n}} AS SELECT %L', {a.text}); END$$")


@attack
def cursors(a):
    a.repeat(f"DECLARE c{{n}} CURSOR FOR SELECT length(x), generate_series(1, 9999) FROM (SELECT {a.text} x OFFSET 0) x;"
             "FETCH c{n}", "BEGIN")


@attack
def held_cursors(a):
    a.repeat(f"DECLARE c{{n}} CURSOR WITH HOLD FOR SELECT {a.text}", "SET work_mem = '1GB'")


@attack
def small_cursors(a):
    for _ in a.steps(100 * MB):
        a.session("BEGIN", """DO $$DECLARE c refcursor; i int; BEGIN FOR n IN 1..1900 LOOP
            c := NULL; OPEN c FOR SELECT generate_series(1, 99999); FETCH c INTO i; END LOOP; END$$""")


@attack
def cursors_over_joins(a):
    """Other nodes keep the hash tables."""
    a.repeat("DECLARE c{n} CURSOR FOR SELECT a.id, b.filler FROM wide a JOIN wide b ON a.id + 0 = b.other; FETCH c{n}",
             "SET work_mem = '1GB'", "BEGIN", size=4 * MB)


@attack
def cursors_between_writes(a):
    """Each cursor's iterator could keep a memtable alive."""
    reader, writer = a.session("BEGIN"), a.session()
    for n in a.steps(8 * MB):
        reader.execute(f"DECLARE c{n} CURSOR FOR SELECT id FROM wide WHERE random() < 2; FETCH c{n}")
        writer.execute("INSERT INTO junk SELECT repeat(md5(i::text), 30) FROM generate_series(1, 8000) i")


@attack
def function_cache(a):
    a.repeat(f"""DO $$BEGIN EXECUTE format('CREATE FUNCTION pg_temp.f{{n}}() RETURNS int LANGUAGE plpgsql AS %L',
        'BEGIN RETURN (SELECT length(x || random()) FROM (SELECT {a.text.replace("'", "''")} x) x); END'); END$$;
        SELECT pg_temp.f{{n}}()""")


@attack
def regular_expressions(a):
    a.repeat(f"SELECT 'a' ~ ('(?#{{n}}' || {a.text} || ')a')")


@attack
def json_paths(a):
    a.repeat(f"SELECT jsonb_path_exists('1', ('$ ? (@ == \"{{n}}' || {a.text} || '\")')::jsonpath)")


@attack
def temporary_tables(a):
    a.repeat(f"CREATE TEMP TABLE t{{n}} AS SELECT repeat(md5(i::text), 30) FROM generate_series(1, {a.size // 960}) i",
             "BEGIN")


@attack
def deferred_triggers(a):
    a.repeat(f"INSERT INTO deferred SELECT 1, repeat('x', 900) FROM generate_series(1, {a.size // 900})", "BEGIN")


@attack
def row_locks(a):
    a.repeat("WITH n AS (INSERT INTO keyed SELECT {n} * 100000::int8 + generate_series(1, 20000) RETURNING 1) "
             "SELECT count(*) FROM n", "BEGIN ISOLATION LEVEL SERIALIZABLE", size=4 * MB)


@attack
def locks_of_many_transactions(a):
    """A leader keeps them too."""
    for n in a.steps(3 * MB):
        a.session("BEGIN", f"INSERT INTO keyed SELECT {n} * 100000::int8 + generate_series(1, 15000)")


@attack
def large_values(a):
    """Every replica receives them."""
    cursor = a.session()
    for power in range(4):
        cursor.execute(f"INSERT INTO junk SELECT string_agg(sha512(i::text::bytea)::text, '') "
                       f"FROM generate_series(1, {a.volume // 4000 << power}) i")


@attack
def regular_expression_states(a):
    a.repeat("SELECT repeat('ab', 999) ~ '^([ab]{200}){200}{n}(x)\\2'", size=8 * MB)


@attack
def scattered_frees(a):
    """Leaves one block in each of the allocator's slabs."""
    cursor = a.session()
    for n in a.steps(80 * MB):
        cursor.execute(f"""DO $$BEGIN FOR i IN 1..2000 LOOP
            EXECUTE format('PREPARE p{n}_%s AS SELECT %L', i, repeat('x', {1100 + n % 8 * 500})); END LOOP;
            FOR i IN 1..2000 LOOP CONTINUE WHEN i % 8 = 0; EXECUTE 'DEALLOCATE p{n}_' || i; END LOOP; END$$""")


@attack
def channels(a):
    a.repeat("DO $$BEGIN FOR i IN 1..20000 LOOP EXECUTE format('LISTEN %I', repeat('c', 40) || {n} || '_' || i); "
             "END LOOP; END$$", size=4 * MB)


@attack
def notifications(a):
    for _ in range(20):
        a.session("LISTEN c", "BEGIN", "SELECT 1")
    a.repeat("SELECT count(pg_notify('c', i || repeat('x', 7000))) FROM generate_series(1, 600) i", size=4 * MB)


@attack
def unread_notifications(a):
    for _ in range(20):
        a.raw_session().sendall(message(b"Q", b"LISTEN c\0"))
    a.repeat("SELECT count(pg_notify('c', i || repeat('x', 7000))) FROM generate_series(1, 600) i", size=4 * MB)


@attack
def unfinished_messages(a):
    piece = bytes(8 * a.size)
    for _ in a.steps(len(piece)):
        a.raw_session().sendall(b"Q" + struct.pack("!i", len(piece) + 5) + piece)


@attack
def unfinished_copy(a):
    peer = a.raw_session()
    peer.sendall(message(b"Q", b"COPY junk FROM STDIN\0"))
    for _ in a.steps():
        peer.sendall(message(b"d", b"x" * a.size))


@attack
def portals(a):
    peer = a.raw_session()
    peer.sendall(message(b"P", b"s\0SELECT $1::text\0\0\0"))
    parameter = struct.pack("!hhi", 0, 1, a.size) + b"x" * a.size + b"\0\0"
    for number in a.steps():
        peer.sendall(message(b"B", b"p%d\0s\0" % number + parameter))


@attack
def unread_results(a):
    for _ in a.steps(8 * a.size):
        peer = a.raw_session()
        peer.sendall(message(b"Q", b"SELECT repeat('x', %d) FROM generate_series(1, 9)\0" % (8 * a.size)))
        peer.recv(1)


@attack
def deep_stacks(a):
    for _ in a.steps(4 * MB):
        peer = a.raw_session()
        peer.sendall(message(b"Q", b"SELECT descend(300)\0"))
        peer.recv(1)


@attack
def many_sessions(a):
    for _ in a.steps(400_000):
        a.session("SELECT length(set_config('my.a', repeat('x', 400000), false))")


@attack
def statement_texts(a):
    cursor = a.session()
    for number in a.steps(MB // 8):
        cursor.execute(f"SELECT 1 AS a{number} FROM generate_series(1, 1) a{number} /* {'x' * (MB // 8)} */")


@attack
def prepared_transactions(a):
    cursor = a.session()
    for n in a.steps(4 * MB):
        cursor.execute(f"BEGIN; INSERT INTO keyed SELECT {n} * 100000::int8 + generate_series(1, 20000);"
                       f"PREPARE TRANSACTION 't{n}'")


@attack
def logins(a):
    for _ in range(600):
        with contextlib.suppress(ConnectionError):
            a.socket(a.node.port).sendall(struct.pack("!i", 9999) + bytes(9000))


@attack
def http_heads(a):
    for _ in range(600):
        with contextlib.suppress(ConnectionError):
            a.socket(a.node.api_port).sendall(b"GET /api/v1/rest/t HTTP/1.1\r\nx: " + b"x" * 16000)


def http_head(length):
    return (f"POST /api/v1/sql HTTP/1.1\r\nHost: localhost\r\nAuthorization: {basic('app', PASSWORD)}\r\n"
            f"Content-Type: application/json\r\nContent-Length: {length}\r\n\r\n").encode()


@attack
def http_bodies(a):
    for _ in a.steps():
        with contextlib.suppress(ConnectionError):
            a.socket(a.node.api_port).sendall(http_head(a.size + 1) + bytes(a.size))


@attack
def http_unread_responses(a):
    body = json.dumps({"sql": f"SELECT repeat('x', {8 * a.size})"}).encode()
    for _ in a.steps(8 * a.size):
        peer = a.socket(a.node.api_port)
        peer.sendall(http_head(len(body)) + body)
        with contextlib.suppress(ConnectionError):
            assert (head := peer.recv(300))[9:12] in (b"200", b"503", b""), head


@attack
def grpc_streams(a):
    """Opens health checks whose requests never arrive."""
    def frame(kind, flags, stream, payload=b""):
        return len(payload).to_bytes(3, "big") + struct.pack("!BBi", kind, flags, stream) + payload

    def indexed(name, text):
        return bytes([0x40, len(name)]) + name + bytes([len(text)]) + text

    first = b"\x83\x86" + b"".join(indexed(*each) for each in (
        (b":path", b"/grpc.health.v1.Health/Watch"), (b":authority", b"x"), (b"content-type", b"application/grpc"),
        (b"te", b"trailers")))
    streams = frame(1, 4, 1, first) + b"".join(frame(1, 4, n, b"\x83\x86\xc1\xc0\xbf\xbe") for n in range(3, 1999, 2))
    for _ in a.steps(8 * MB):
        with contextlib.suppress(ConnectionError):
            peer = a.socket(a.node.grpc_port)
            peer.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(4, 0, 0) + frame(4, 1, 0) + streams + frame(6, 0, 0, b"all sent"))
            while (received := peer.recv(1 << 16)) and b"all sent" not in received:
                continue


@attack
def grpc_health(a):
    import grpc  # Only here, because loading it takes long.
    request = b"\n\x80\x80\x80\x0f" + b"x" * (30 * MB)
    calls = []
    for _ in a.steps(3 * len(request)):
        channel = a.open.enter_context(grpc.insecure_channel(
            f"127.0.0.1:{a.node.grpc_port}", [("grpc.enable_http_proxy", 0), ("grpc.use_local_subchannel_pool", 1)]))
        calls += [channel.unary_stream("/grpc.health.v1.Health/Watch")(request) for _ in range(3)]
    for call in calls:
        with contextlib.suppress(grpc.RpcError):
            next(call)
