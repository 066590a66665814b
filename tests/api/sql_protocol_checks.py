"""Checks protocol 3.2, cancel keys and direct TLS. They hold for PostgreSQL 18 too. 127.0.0.1 must trust `wired`."""

import ssl
import struct

from api import equal
from sql_client import SqlClient, cancel, tls_context


def log_in(client, minor=0, **parameters):
    equal(client.start_up("wired", minor, **parameters).until(b"Z"), None)
    return client


def is_trusted(server):
    client = SqlClient(server.port).start_up("wired")
    return client.until(b"R") is None and client.received[b"R"] == bytes(4)


def check_versions(server):
    for minor, options, negotiated, key_size in [(0, {}, None, 4), (1, {}, None, 4), (2, {}, None, 32), (3, {}, 2, 32),
                                                 (0, {"_pq_.x": 1}, 0, 4), (2, {"_pq_.x": 1}, 2, 32)]:
        received = log_in(SqlClient(server.port), minor, **options).received
        equal(len(received[b"K"]), 4 + key_size)
        equal(received.get(b"v", b"")[:4], b"" if negotiated is None else struct.pack("!HH", 3, negotiated))


def check_cancel(server, entry):
    """Sends the cancel requests for sessions of `server` to `entry`."""
    holder = server.connect()
    for minor in (0, 2):
        client = log_in(SqlClient(server.port), minor)
        key = client.received[b"K"]
        wrong_keys = [key[:-1] + bytes([key[-1] ^ 1]), key + b"\0", key[:4], key[:-1]] + [key[:8]] * (minor == 2)
        for keys, outcome in [(wrong_keys, None), ([key], "57014")]:
            holder.cursor().execute("SELECT pg_advisory_lock(90)")
            client.query("SELECT pg_advisory_xact_lock(90)")
            server.wait_for("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted", 1)
            for sent in keys:
                cancel(entry.port, sent)
            if outcome:
                equal(client.until(b"Z"), outcome)
            holder.cursor().execute("SELECT pg_advisory_unlock(90)")
            equal(client.until(b"Z"), None)
    holder.close()


def check_direct_tls(server):
    client = SqlClient(server.port).start_tls(tls_context("h2", "postgresql"))
    equal(client.socket.selected_alpn_protocol(), "postgresql")
    equal(client.request_tls(), b"N")
    equal(log_in(client).value("SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"), "t")
    equal(SqlClient(server.port).start_tls(tls_context()).read(1), b"")
    for is_direct in (True, False):
        client = SqlClient(server.port)
        assert is_direct or client.request_tls() == b"S"
        try:
            client.start_tls(tls_context("http/1.1"))
        except ssl.SSLError as error:
            assert "no application protocol" in str(error), error
        else:
            raise AssertionError("the server accepted another protocol")
