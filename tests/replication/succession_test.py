"""Replaces the keys of nodes in byzantine mode; see docs/operations/governance.md."""
import hashlib
import subprocess

from servers import BINARY, WORK, Cluster, Node, equal, free_port, run, run_tests, wait_until


class ByzantineCluster(Cluster):
    def settings_of(self, number):
        return ["replication byzantine"]


def start_successor(cluster, number, label, address=None):
    node = Node("--timeout-scale=3", start=False)
    run(BINARY, "cluster", "join", "--data-dir", node.data, "--ca", cluster.authority, "--node", number,
        "--listen", address or f"127.0.0.1:{free_port()}", "--peer", f"1={cluster.addresses[1]}",
        "--replication", "byzantine", "--label", label)
    node.start(wait=False)
    return node


def fingerprint(node):
    key = run("openssl", "x509", "-in", node.data / "cluster/node.crt", "-pubkey", "-noout")
    encoded = subprocess.check_output(["openssl", "pkey", "-pubin", "-outform", "DER"], input=key.encode())
    return hashlib.sha256(encoded).hexdigest()


def approve(node, words):
    query = f"SELECT id FROM aerolith.proposals WHERE change LIKE '{words}'"
    proposal = wait_until(lambda: node.value(query), f"the proposal to {words}")
    return run(BINARY, "cluster", "approve", proposal, "--host", WORK, "--port", node.port)


def wait_for_members(node, *numbers):
    node.wait_for("SELECT node, role FROM aerolith.nodes ORDER BY 1", [(number, "voter") for number in numbers])
    node.wait_for("SELECT count(*) FROM aerolith.replicas WHERE role = 'voter'", 2 * len(numbers))


def test_one_member_cannot_get_round_the_approvals(cluster):
    first, second = cluster.nodes[:2]
    wait_for_members(first, 1, 2, 3, 4)
    run(BINARY, "cert", "node", "--ca", cluster.authority, "--node", 2, "--out", WORK / "other")
    message = first.fails("0A000", f"SELECT aerolith.replace_node_key('{(WORK / 'other/node.crt').read_text()}')")
    assert "--label replaces=2" in message, message
    first.fails("22023", "ALTER NODE 1 SET (replaces = '2')")
    for call in ("create_join_token()", "set_cluster_setting('work_mem', '1MB')",
                 "set_cluster_hba('host all all all trust')", "set_cluster_master_key('file:/dev/null')"):
        assert "byzantine mode" in first.fails("0A000", f"SELECT aerolith.{call}")

    # A certificate for another key is no renewal.
    certificate = second.data / "cluster/node.crt"
    own = certificate.read_text()
    (WORK / "other/node.crt").replace(certificate)
    wait_until(lambda: "node.crt is for another node or key" in second.log.read_text(), "the refusal of the certificate")
    certificate.write_text(own)

    stray = start_successor(cluster, 9, "replaces=8")
    wait_until(lambda: "must name a member" in stray.log.read_text(), "the refusal of the label")
    stray.kill()
    equal(first.sql("TABLE aerolith.proposals"), [])


def test_a_lost_key_is_replaced_at_the_same_address(cluster):
    first, second, _, lost = cluster.nodes
    label = "ALTER NODE 4 SET (zone = 'd')"
    second.fails("55000", label)
    first.sql(label, "CREATE TABLE t (n int) WITH (endorsed)", "INSERT INTO t VALUES (1)")
    for group in 1, 2:
        first.wait_for(f"SELECT aerolith.transfer_leadership({group}, 1)")
    lost.kill()
    successor = start_successor(cluster, 5, "replaces=4", cluster.addresses[4])
    words = f'replace node 4 by node 5 at % with labels "replaces=4,zone=d" and key {fingerprint(successor)}'
    approve(first, words)
    wait_until(lambda: "replace node 4 by node 5" in successor.log.read_text(), "the successor to log its proposal")
    equal(first.sql("SELECT approved_by, needed FROM aerolith.proposals"), [("1", 2)])
    equal(first.sql("SELECT node FROM aerolith.nodes WHERE node = 5 OR state = 'quarantined'"), [])
    approve(second, words)
    wait_for_members(first, 1, 2, 3, 5)
    successor.wait_for("SELECT labels FROM aerolith.nodes WHERE node = 5", "replaces=4,zone=d")
    successor.wait_for("UPDATE t SET n = 2 RETURNING n", 2)
    cluster.nodes[3] = successor


def test_a_running_leader_is_replaced(cluster):
    first, second, old, fifth = cluster.nodes
    for group in 1, 2:
        first.wait_for(f"SELECT aerolith.transfer_leadership({group}, 3)")
    successor = start_successor(cluster, 6, "replaces=3")
    for node in old, fifth:
        approve(node, "replace node 3 by node 6 %")
    wait_for_members(first, 1, 2, 5, 6)
    # Both new keys are now needed for each quorum, and for the election.
    first.wait_for("SELECT aerolith.transfer_leadership(1, 2)")
    second.kill()
    successor.wait_for("UPDATE t SET n = 3 RETURNING n", 3)
    fifth.wait_for("TABLE t", 3)
    equal(fifth.sql("SELECT node FROM aerolith.evidence"), [])


run_tests(ByzantineCluster(4, timeout_scale=3))
