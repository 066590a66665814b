"""Joining by token: founding, refusals, changed addresses, NAT and the renewal of certificates."""

import contextlib
import datetime
import os
import secrets
import shutil
import socket
import ssl

from cryptography import x509
from cryptography.hazmat.primitives import serialization

from joining import SECRET, JoiningNode, addresses_of, await_members
from servers import BINARY, HANG_TIMEOUT, WORK, equal, free_port, run, run_tests, wait_until


def token_command(node, *options, status=0):
    return run(BINARY, "cluster", "token", "--host", WORK, "--port", node.port, *options, status=status).strip()


def files_with(node, text):
    found = []
    for folder, _, names in os.walk(node.data):
        for name in names:
            # A running node deletes files.
            with contextlib.suppress(FileNotFoundError), open(f"{folder}/{name}", "rb") as file:
                found += [name] if text in file.read() else []
    return found


def test_nodes_that_start_together_found_one_cluster_with_the_data_of_a_standalone_node(nodes):
    nodes[1].start()
    nodes[1].sql("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)", "CREATE ROLE plain")
    nodes[1].stop()
    for node in nodes:
        node.join(addresses_of(nodes), "--expect=3", "--label=zone=a")
    await_members(nodes)
    equal(nodes[1].number, 1)
    equal(nodes[0].sql("SELECT * FROM t"), [(1,)])
    equal(nodes[0].sql("SELECT DISTINCT labels FROM aerolith.nodes"), [("zone=a",)])
    equal(nodes[2].sql("SELECT expires_at, uses_left, nodes FROM aerolith.join_tokens"), [(None, None, "2,3")])
    for node in nodes:
        assert not (node.data / "cluster/founding").exists() and not (node.data / "cluster/vote").exists()
        equal(files_with(node, SECRET.encode()), [])


def test_only_superusers_manage_tokens(nodes):
    for statement in ("SELECT aerolith.create_join_token()", "SELECT aerolith.revoke_join_token('a')",
                      "SELECT aerolith.adopt_authority('a')", "SELECT * FROM aerolith.join_tokens"):
        nodes[0].fails("42501", "SET ROLE plain", statement)
    nodes[0].fails("22023", "SELECT aerolith.create_join_token('1 hour', 0)")
    nodes[0].fails("42704", "SELECT aerolith.revoke_join_token('a')")
    assert "join tokens" in nodes[0].fails("0A000", "ALTER CLUSTER SET replication TO byzantine")


def test_weak_wrong_expired_and_revoked_tokens_are_refused(nodes):
    revoked = token_command(nodes[0])
    newest = nodes[0].value("SELECT id FROM aerolith.join_tokens ORDER BY created_at DESC")
    assert newest in token_command(nodes[0], "--list")
    token_command(nodes[2], "--revoke", newest)
    for token, reason in (("password", "too weak"), (secrets.token_hex(16), "wrong or was revoked"),
                          (revoked, "wrong or was revoked"),
                          (token_command(nodes[0], "--valid-for", "1 microsecond"), "has expired")):
        JoiningNode().join(nodes[0].address, token=token).exits_with(reason)


def test_an_impostor_can_neither_answer_nor_relay_a_request(nodes):
    run(BINARY, "cert", "--out", WORK)
    server, client = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    server.load_cert_chain(WORK / "server.crt", WORK / "server.key")
    client.check_hostname, client.verify_mode = False, ssl.CERT_NONE
    with socket.create_server(("127.0.0.1", free_port())) as listener:
        listener.settimeout(HANG_TIMEOUT)
        victim = JoiningNode().join(f"127.0.0.1:{listener.getsockname()[1]}")
        while "does not know the join token" not in victim.log.read_text():
            with server.wrap_socket(listener.accept()[0], server_side=True) as connection:
                request = connection.recv(4096)
                connection.sendall(b"\0\0\0\x2c\x22\x2a\x12\x28" + bytes(40))  # a Response of 40 zeros
    victim.stop()
    assert SECRET.encode() not in request and not (victim.data / "cluster/node.conf").exists()
    with client.wrap_socket(socket.create_connection(nodes[0].address.split(":"))) as connection:
        connection.sendall(request)
        assert b"does not prove the token on this connection" in connection.recv(4096)


def test_a_node_behind_nat_is_a_full_member_until_it_is_removed(nodes):
    token = token_command(nodes[0])
    hidden = JoiningNode().join(nodes[2].address, f"--advertise=127.0.0.1:{free_port()}", token=token)
    await_members(nodes + [hidden])
    nodes[0].logs("connected to node 4, which has called back")
    JoiningNode().join(nodes[0].address, token=token).exits_with("has been used up")

    nodes[0].wait_for("SELECT aerolith.transfer_leadership(4)")
    hidden.sql("INSERT INTO t VALUES (2)")
    fifth = JoiningNode().join(nodes[0].address)
    await_members(nodes + [hidden, fifth])
    equal(fifth.value("SELECT count(*) FROM t"), 2)
    for number in 5, 4:
        nodes[0].sql(f"ALTER NODE {number} REMOVE")
    fifth.kill()
    hidden.kill()
    await_members(nodes)
    hidden.start(wait=False)
    hidden.logs("has been removed from the cluster")
    hidden.kill()


def test_all_addresses_change_at_once(nodes):
    for node in nodes:
        node.kill()
        node.address = f"127.0.0.1:{free_port()}"
    for node in nodes:
        node.join(nodes[0].address, token="not needed")
    await_members(nodes)
    nodes[1].wait_for("SELECT address FROM aerolith.nodes ORDER BY 1", sorted((node.address,) for node in nodes))
    equal(nodes[2].value("SELECT count(*) FROM t"), 2)


def test_the_founder_loses_its_disk(nodes):
    for node in nodes:
        node.kill()
    shutil.rmtree(nodes[1].data)
    nodes[1].join(addresses_of(nodes), "--expect=3").logs("only when every address answers as a new node")
    nodes[0].start(wait=False)
    nodes[2].start()
    wait_until(nodes[1].answers)
    equal(nodes[1].number, 6)
    equal(nodes[1].value("SELECT count(*) FROM t"), 2)
    for node in nodes:
        node.kill()


def test_an_encrypted_server_founds_a_cluster_after_an_attempt_that_was_given_up(_):
    first, second = pair = [JoiningNode(), JoiningNode()]
    key = WORK / "master.key"
    key.touch(0o600)
    key.write_text(secrets.token_hex(32))
    for node in pair:
        node.standalone_command.append(f"--master-key=file:{key}")

    def has_clear_key(node):
        return b"PRIVATE KEY" in (node.data / "cluster/node.key").read_bytes()

    first.join(addresses_of(pair), "--expect=2")
    wait_until((first.data / "cluster/node.key").exists, "the node's key")
    first.kill()
    first.command = first.standalone_command
    first.start()
    first.sql("CREATE TABLE kept AS SELECT 1")
    wait_until(lambda: not has_clear_key(first), "the encryption of the unused key")
    first.stop()
    for node in pair:
        node.join(addresses_of(pair), "--expect=2")
    await_members(pair)
    equal(second.value("TABLE kept"), 1)
    wait_until(lambda: not any(map(has_clear_key, pair)), "the encryption of the keys")
    for node in pair:
        node.kill()
        equal(files_with(node, b"PRIVATE KEY"), [])


def set_up_by_hand(name, *options):
    node = JoiningNode()
    run(BINARY, "cluster", "init", "--data-dir", node.data, "--cluster", name, "--ca", WORK / name,
        "--listen", node.address, *options)
    node.start()
    return node


def test_byzantine_mode_refuses_tokens(_):
    node = set_up_by_hand("consortium", "--replication=byzantine")
    assert "byzantine mode" in token_command(node, "--ca", WORK / "consortium", status=1)
    node.fails("0A000", "SELECT aerolith.create_join_token()")
    JoiningNode().join(node.address).exits_with("byzantine mode")
    node.kill()


def test_certificates_are_renewed_and_admit_no_node_by_themselves(_):
    first, authority, day = set_up_by_hand("manual"), WORK / "manual", datetime.timedelta(days=1)
    now = datetime.datetime.utcnow()

    def certificate_of(node):
        return x509.load_pem_x509_certificate((node.data / "cluster/node.crt").read_bytes())

    run(BINARY, "cert", "node", "--renew", "--days=1", "--ca", authority, "--node=1", "--out", first.data / "cluster")
    first.logs("loaded the node's renewed certificate")
    first.logs("run `aerolith cert node --renew`")
    first.fails("55000", "SELECT aerolith.create_join_token()")
    first.fails("F0000", f"SELECT aerolith.adopt_authority('{(first.data / 'cluster/node.key').read_text()}')")
    second = JoiningNode().join(first.address, token=token_command(first, "--ca", authority))
    await_members([first, second])
    wait_until(lambda: certificate_of(first).not_valid_after > now + 80 * day, "a renewed certificate")

    second.stop()
    old = certificate_of(second)
    expired = x509.CertificateBuilder(old.issuer, old.subject, old.public_key(), 1, now - 9 * day, now - day,
                                      list(old.extensions))
    key = serialization.load_pem_private_key((authority / "ca.key").read_bytes(), None)
    (second.data / "cluster/node.crt").write_bytes(expired.sign(key, None).public_bytes(serialization.Encoding.PEM))
    second.start()
    await_members([first, second])
    assert certificate_of(second).not_valid_after > now + 80 * day

    # A removed node could do this with the CA's key on its disk.
    forged = JoiningNode()
    run(BINARY, "cluster", "join", "--data-dir", forged.data, "--ca", authority, "--node=9", "--listen", forged.address,
        f"--peer=1={first.address}")
    forged.start(wait=False)
    first.logs("node 9 has not been enrolled")
    await_members([first, second])

    # Neither does a node trust the certificate while it lacks the cluster's state, as a new node does.
    for node in forged, first, second:
        node.kill()
    empty = JoiningNode(second.address)
    shutil.copytree(second.data / "cluster", empty.data / "cluster")
    empty.join(first.address)
    forged = JoiningNode()
    run(BINARY, "cluster", "join", "--data-dir", forged.data, "--ca", authority, "--node=9", "--listen", forged.address,
        f"--peer=2={empty.address}")
    empty.logs("could not connect to node 1")
    forged.start(wait=False)
    forged.logs(f"node 2 at {empty.address}")
    assert f"could not connect to node 2 at {empty.address}" in forged.log.read_text()


run_tests([JoiningNode() for _ in range(3)])
