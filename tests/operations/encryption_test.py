"""Tests encryption at rest. AEROLITH_KILLS sets the number of kills during key rotation, and AEROLITH_SEED their times."""

import contextlib
import itertools
import os
import random
import struct
import sys
import threading
import zlib
from pathlib import Path

import psycopg2

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import BINARY, WORK, Cluster, Node, equal, run, run_tests, wait_until

# LZ4 stores the first occurrence of a string literally, so compression does not hide these values.
PLANTED = "Zq7#Xw!Kp9@Vt"
PLANTED_VECTOR = struct.pack("<3f", 1234.5, 6789.25, 4321.75)
MAGIC = b"\x89AEROLITH-AES-1\n"
SOFTHSM = "/usr/lib/softhsm/libsofthsm2.so"
SMALL = ("--tiny-storage", "--write-memory", "64kB", "--failpoints")
CONTENT = "SELECT count(*), sum(hashtext(v)) FROM t"


def secret_file(name, text=None):
    path = WORK / name
    path.write_text(text or os.urandom(32).hex() + "\n")
    path.chmod(0o600)
    return f"file:{path}"


def files(directory):
    """Returns the contents by relative path. A running server may remove files meanwhile."""
    contents = {}
    for folder, _, names in os.walk(directory):
        for path in (Path(folder, name) for name in names):
            with contextlib.suppress(FileNotFoundError):
                contents[path.relative_to(directory)] = path.read_bytes()
    return contents


def leaking_folders(node):
    return {path.parts[0] for path, data in files(node.data).items() if PLANTED.encode() in data or PLANTED_VECTOR in data}


def check_encrypted(node):
    """Waits for the rotation, and checks that all files except the known public ones have the newest key."""
    node.wait_for("SELECT state, old_keys, files - files_done, error FROM aerolith.encryption", [("encrypted", 0, 0, None)])
    header = MAGIC + struct.pack("<Q", node.value("SELECT data_key FROM aerolith.encryption"))
    for path, data in files(node.data).items():
        is_public = path.parts[0] in ("AEROLITH", "cluster", "keyring", "server.info") or path.suffix in (".conf", ".crt")
        if (is_public and path.name != "node.key") or not data[:4096].strip(b"\0"):
            continue
        assert data.startswith(header), f"{path} lacks the newest key"
        sample = data[4096:65536].replace(b"\0", b"")
        assert len(zlib.compress(sample, 1)) > 0.99 * len(sample), f"{path} is compressible"
    equal(leaking_folders(node), set())


def insert(first, count):
    return f"INSERT INTO t SELECT i, '{PLANTED}' || md5(i::text) FROM generate_series({first}, {first + count - 1}) i"


def load(node, count=5000):
    """Creates the table t with a bulk load, an index build and a small commit. Returns the result of CONTENT."""
    node.sql("CREATE TABLE t (id int PRIMARY KEY, v text) WITH (segments = on)", insert(1, count), "CREATE INDEX ON t (v)",
             "ANALYZE t", insert(0, 1))
    return node.sql(CONTENT)


def set_master_key(source):
    return f"SELECT aerolith.set_master_key('{source}')"


def fill_every_folder(*options):
    """Returns a node, and the cursor of an open transaction that keeps a spill file and a temporary file."""
    node = Node(*SMALL, "--tiny-segments", *options)
    node.sql("CREATE EXTENSION vector", "CREATE TABLE e (v vector(4))",
             "INSERT INTO e SELECT ARRAY[1234.5, 6789.25, 4321.75, i] FROM generate_series(1, 1500) i",
             "CREATE INDEX ON e USING hnsw (v vector_l2_ops)", "SET enable_seqscan = off",
             "SELECT v FROM e ORDER BY v <-> '[0,0,0,0]' LIMIT 1",
             f"CREATE TABLE s WITH (segments = on) AS SELECT '{PLANTED}' v FROM generate_series(1, 2000)", "SELECT max(v) FROM s")
    load(node)
    cursor = node.connect().cursor()
    cursor.execute(f"BEGIN; {insert(5001, 5000)}; SET work_mem = 64; DECLARE c CURSOR FOR SELECT v FROM t ORDER BY -id; FETCH c")
    for folder in ("segments", "spill", "tmp", "vectors"):
        wait_until(lambda: files(node.data / folder), f"a file in {folder}")
    return node, cursor


def commit_and_restart(node, cursor):
    cursor.execute("FETCH ALL c")
    equal(sum(v.startswith(PLANTED) for v, in cursor), 10000)
    cursor.execute("COMMIT")
    content = node.sql(CONTENT)
    equal(content[0][0], 10001)
    node.sql("VACUUM FULL t")  # RocksDB logs the keys of a manual compaction.
    node.kill()
    node.start()
    equal(node.sql("SELECT aerolith.scrub()", CONTENT), content)
    equal(node.value("SELECT v FROM e ORDER BY v <-> '[1234.5,6789.25,4321.75,7]' LIMIT 1"), "[1234.5,6789.25,4321.75,7]")
    check_encrypted(node)
    node.stop()


def test_encrypted_from_the_start():
    node, cursor = fill_every_folder("--master-key", secret_file("start"))
    check_encrypted(node)
    commit_and_restart(node, cursor)


def test_online_enabling_and_rotation():
    node, cursor = fill_every_folder()
    wait_until(lambda: leaking_folders(node) == {"log", "segments", "spill", "store", "tmp", "vectors"},
               lambda: f"plaintext in more folders than {leaking_folders(node)}")
    equal(node.value(set_master_key(secret_file("online"))), 1)
    check_encrypted(node)
    equal(node.value("SELECT aerolith.rotate_data_key()"), 2)
    check_encrypted(node)
    equal(node.value("SELECT count(*) FROM aerolith.jobs WHERE kind = 'key rotation' AND state = 'done'"), 2)
    commit_and_restart(node, cursor)


def test_wrong_or_missing_key_changes_nothing():
    node = Node(*SMALL, start=False)

    def rejected(message, *options):
        before = files(node.data)
        output = run(*node.command, *options, status=1)
        assert message in output, output
        assert files(node.data) == before

    rejected("could not read the master key", "--master-key", f"file:{WORK}/absent")
    assert not node.data.exists()
    node.start()
    content = load(node, 10)
    node.fails("55000", "SELECT aerolith.rotate_data_key()")
    for source in ("secret", "file:relative", f"file:{node.data}/key", "pkcs11:token=a?pin-value=1", "pkcs11:token=%4"):
        node.fails("22023", set_master_key(source))
    for source in (secret_file("short", "abcd"), "file:/etc/passwd", "command:exit 3", "command:openssl rand -hex 32"):
        node.fails("F0000", set_master_key(source))
    equal(node.value("SELECT state FROM aerolith.encryption"), "off")
    metric = "SELECT value FROM aerolith.node_metrics WHERE name = 'encryption_enabled'"
    equal(node.value(metric), 0)
    node.sql(set_master_key(secret_file("right")))
    equal(node.value(metric), 1)
    check_encrypted(node)
    (WORK / "right").rename(WORK / "moved")
    secret_file("right")
    assert "wrong master key" in node.fails("F0000", "SELECT aerolith.rotate_data_key()")
    node.kill()
    rejected("wrong master key")
    (WORK / "right").unlink()
    rejected("could not read the master key")
    rejected("wrong master key", "--master-key", secret_file("other"))
    node.command += ["--master-key", f"file:{WORK}/moved"]
    saved = (node.data / "keyring").rename(WORK / "keyring")
    rejected("not in the keyring")
    (node.data / "keyring").write_bytes(saved.read_bytes()[:-1])
    rejected("is corrupt")
    saved.rename(node.data / "keyring")
    node.start()
    equal(node.sql(CONTENT), content)
    node.stop()


def test_master_key_sources_privileges_and_schedule():
    (WORK / "tokens").mkdir()
    (WORK / "softhsm.conf").write_text(f"directories.tokendir = {WORK}/tokens\n")
    os.environ["SOFTHSM2_CONF"] = str(WORK / "softhsm.conf")
    run("softhsm2-util", "--init-token", "--free", "--label", "db keys", "--pin", "1234", "--so-pin", "5678")
    for label in ("one", "two"):
        run("pkcs11-tool", "--module", SOFTHSM, "--pin", "1234", "--keygen", "--key-type", "AES:32", "--sensitive", "--label", label)
    uri = f"pkcs11:token=db%20keys;object=one?module-path={SOFTHSM}&pin-source={secret_file('pin', '1234')}"
    node = Node(*SMALL, "--master-key", secret_file("first"))
    content = load(node, 10)
    secret_file("second")
    for source, previous in ((f"command:cat {WORK}/second", "first"), (uri, "second")):
        node.sql(set_master_key(source))
        node.kill()
        (WORK / previous).unlink()
        node.start()
        equal(node.sql(CONTENT), content)
        equal(node.value("SELECT master_key FROM aerolith.encryption"), source)
    secret_file("pin2", "4321")
    assert "PIN is incorrect" in node.fails("F0000", set_master_key(uri + "2"))
    for part in ("token=", "object=", "module-path="):
        node.fails("F0000", set_master_key(uri.replace(part, part + "absent")))

    node.sql("CREATE ROLE app", "GRANT EXECUTE ON FUNCTION aerolith.set_master_key TO app")
    node.fails("42501", "SET ROLE app", set_master_key("command:true"))
    node.fails("42501", "SET ROLE app", "SELECT aerolith.rotate_data_key()")
    equal(node.sql("SET ROLE app", "SELECT data_key, master_key FROM aerolith.encryption"), [(3, None)])

    node.sql("ALTER SYSTEM SET aerolith.key_rotation_interval = '1s'", "SELECT pg_reload_conf()")
    node.wait_for("SELECT data_key > 3 FROM aerolith.encryption")
    node.stop()
    plain = Node(*SMALL, start=False)
    decrypt = (BINARY, "decrypt", "--data-dir", node.data, "--into", plain.data)
    assert "wrong master key" in run(*decrypt, "--master-key", uri.replace("=one", "=two"), status=1)
    run(*decrypt)
    assert b"RocksDB version" in (plain.data / "store/LOG").read_bytes()
    plain.start()
    equal(plain.sql(CONTENT), content)
    equal(plain.value("SELECT state FROM aerolith.encryption"), "off")
    plain.stop()


def test_kills_during_rotation():
    seed = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
    print(f"AEROLITH_SEED={seed}")
    choices = random.Random(seed)
    node = Node(*SMALL)
    load(node, 1999)
    (node.data / "failpoints").mkdir(exist_ok=True)
    batches, attempted, acknowledged = itertools.count(1), {0: 2000}, {0}

    def write():
        with contextlib.suppress(psycopg2.OperationalError):
            for batch in batches:
                attempted[batch] = 1000 if batch % 20 == 0 else 3  # Large commits are ingested as files.
                node.sql(insert(batch * 2000, attempted[batch]))
                acknowledged.add(batch)

    for kill in range(int(os.environ.get("AEROLITH_KILLS", 6))):
        # The failpoint keeps the rotation from finishing.
        done = total = 0
        failpoint = node.data / "failpoints/encryption.rotated"
        failpoint.touch()
        writer = threading.Thread(target=write, daemon=True)
        writer.start()
        node.sql("SELECT aerolith.rotate_data_key()" if kill % 3 else set_master_key(secret_file(f"kill{kill}")))
        share = choices.uniform(0, 1.2)
        while not failpoint.stat().st_size:  # wait_until() would pause for as long as the rotation takes.
            [(state, error, done, total)] = node.sql("SELECT state, error, files_done, files FROM aerolith.encryption")
            assert state != "encrypted" and not error, (state, error)
            if done > total * share:
                break
        node.kill()
        writer.join()
        failpoint.unlink()
        node.start()
        found = dict(node.sql(f"SELECT id / 2000, count(*) FROM t WHERE v = '{PLANTED}' || md5(id::text) GROUP BY 1"))
        assert acknowledged <= found.keys() and found.items() <= attempted.items(), f"rows were lost in kill {kill}"
        print(f"  kill {kill + 1} after {done} of {total} files: {sum(found.values())} rows are intact", flush=True)
    node.sql("SELECT aerolith.scrub()")
    check_encrypted(node)
    equal([path for path in files(node.data) if path.suffix == ".encrypting"], [])
    node.stop()


def test_cluster_with_snapshot_transfer_and_recovery():
    cluster = Cluster(3, *SMALL, "--master-key", secret_file("cluster"))
    leader = cluster.leader()
    content = load(leader, 2000)
    follower = next(node for node in cluster.nodes if node is not leader)
    follower.sql(set_master_key(secret_file("follower")))
    follower.kill()
    for name in "node.key", "node.crt":
        (follower.data / "cluster" / name).unlink()
    run(BINARY, "cert", "node", "--ca", cluster.authority, "--node", cluster.nodes.index(follower) + 1,
        "--out", follower.data / "cluster")
    (follower.data / "store.unsound").touch()  # The node discards its rows and requests a snapshot.
    leader.sql(f"SELECT aerolith.replace_node_key('{(follower.data / 'cluster/node.crt').read_text()}')")
    follower.start()
    assert (follower.data / "cluster/node.key").read_bytes().startswith(MAGIC)
    for node in cluster.nodes:
        node.wait_for(CONTENT, content)
        node.sql("SELECT aerolith.rotate_data_key()")
        check_encrypted(node)
    assert (follower.data / "store.damaged").exists()
    cluster.kill()

    recovered = Node(*SMALL, start=False)
    recover = (BINARY, "cluster", "recover", "--data-dir", follower.data, "--into", recovered.data)
    before = files(follower.data)
    (WORK / "follower").rename(WORK / "escrow")
    assert "could not read the master key" in run(*recover, status=1)
    run(*recover, "--master-key", f"file:{WORK}/escrow")
    recovered.start()
    equal(recovered.sql("SELECT aerolith.rotate_data_key()", CONTENT), content)
    check_encrypted(recovered)
    assert files(follower.data) == before


def test_signing_keys():
    node = Node("--master-key", secret_file("signing"))
    node.sql("CREATE TABLE t (v int) WITH (ledger = 'updatable')")
    for _ in range(2):
        node.sql("INSERT INTO t VALUES (1)", "SELECT aerolith.ledger_checkpoint()")
        assert (node.data / "ledger/node.key").read_bytes().startswith(MAGIC)
        node.sql("SELECT aerolith.rotate_data_key()")
        check_encrypted(node)
        node.kill()
        node.start()
    node.kill()


def test_commit_groups_slots_and_ledgers():
    cluster = Cluster(3, *SMALL, "--commit-groups=3", "--master-key", secret_file("groups"))
    leader = cluster.leader()
    content = load(leader, 500)
    leader.sql("ALTER TABLE t SET (ledger = 'updatable')", "SELECT aerolith.ledger_checkpoint()",
               "SELECT pg_create_logical_replication_slot('slot', 'test_decoding')", "UPDATE t SET v = v",
               "BEGIN", insert(1000, 10), "PREPARE TRANSACTION 'kept'")
    for node in cluster.nodes:
        node.wait_for(CONTENT, content)
        check_encrypted(node)
    cluster.kill()


run_tests()
