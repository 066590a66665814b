"""Repeats, misorders, interrupts and misdirects the commands of docs/operations/destructive-commands.md."""

import contextlib
import shutil
import signal
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import BINARY, WORK, Node, equal, free_port, run, run_tests, wait_until

TABLE = "CREATE TABLE t AS SELECT generate_series(1, 100) id"
COUNT = "SELECT count(*) FROM t"


def files(directory):
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


def rejected(phrase, *arguments, unchanged=None):
    """Checks that the command fails with `phrase`, and changes no file in the directory `unchanged`."""
    before = unchanged and files(unchanged)
    output = run(BINARY, *arguments, status=1)
    assert phrase in output, output
    assert not unchanged or files(unchanged) == before, f"{arguments} changed {unchanged}"


def killed(file_bytes, *arguments):
    """Runs the command until a file outgrows `file_bytes`. The kernel then ends it without any cleanup."""
    run("prlimit", "--core=0", f"--fsize={file_bytes}", BINARY, *arguments, status=-signal.SIGXFSZ)


@contextlib.contextmanager
def paused(node, name, statement):
    """Holds the statement at a failpoint. Yields a future, which has ended when the block is left."""
    failpoint = node.data / "failpoints" / name
    failpoint.parent.mkdir(exist_ok=True)
    failpoint.touch()
    with ThreadPoolExecutor() as pool:
        outcome = pool.submit(node.sql, statement)
        try:
            wait_until(lambda: failpoint.stat().st_size or outcome.done(), name)
            assert not outcome.done(), outcome.result()
            yield outcome
        finally:
            failpoint.unlink()


def backups(node, place):
    return [row[0] for row in node.sql(f"SHOW BACKUPS IN 'file://{place}'")]


def test_backup_to_the_location_of_another_cluster(node):
    other = Node("--failpoints")
    whole, scoped = WORK / "whole", WORK / "scoped"
    backup = f"BACKUP CLUSTER TO 'file://{whole}'"
    node.sql(backup, f"BACKUP DATABASE postgres TO 'file://{scoped}'")
    before = files(whole), files(scoped)
    command = "backup", f"file://{whole}", "--keep=1", "--host", WORK, "--port", other.port
    rejected("--take-over", *command)
    other.fails("55000", backup + " WITH (full)")
    other.fails("55000", f"BACKUP DATABASE postgres TO 'file://{scoped}' WITH (keep = 1)")
    other.fails("55000", f"BACKUP CLUSTER TO 'file://{scoped}' WITH (take_over)")
    other.sql(f"RESTORE CLUSTER FROM 'file://{whole}'")
    other.fails("55000", backup)
    assert (files(whole), files(scoped)) == before
    (whole / "backups" / node.value(backup)).write_text("corrupt")
    other.fails("55000", backup)

    before = files(whole)
    with paused(other, "backup.data_written", backup + " WITH (take_over, keep = 1)"):
        other.kill()
    assert files(whole).items() >= before.items()
    other.start()
    other.wait_for("SELECT count(*) FROM aerolith.jobs WHERE kind = 'BACKUP' AND state = 'done'", 1)
    equal(len(backups(other, whole)), 1)
    other.sql(f"VERIFY BACKUP IN 'file://{whole}'", backup)
    node.fails("55000", backup)
    run(BINARY, *command[:-1], node.port, "--take-over")
    other.kill()


def test_backup_beside_other_writers(node):
    place = WORK / "shared"
    backup = f"BACKUP CLUSTER TO 'file://{place}' WITH (full, keep = 1)"
    unrelated = place / "layers/001-map.png"
    unrelated.parent.mkdir(parents=True)
    unrelated.touch()
    first = node.value(backup, backup)
    assert unrelated.exists()
    before = files(place)
    with paused(node, "backup.data_written", backup) as outcome:
        min(files(place).keys() - before.keys()).unlink()
    equal(outcome.exception().pgcode, "58P01")
    equal(backups(node, place), [first])
    node.sql(f"VERIFY BACKUP IN 'file://{place}'")


def test_restore_overwrites_nothing(node):
    place = f"'file://{WORK}/restored'"
    node.fails("58P01", f"RESTORE CLUSTER FROM {place}")
    node.sql(f"BACKUP CLUSTER TO {place}")
    node.fails("55000", f"RESTORE CLUSTER FROM {place}")
    target = Node("--failpoints")
    with paused(target, "restore.data_written", f"RESTORE CLUSTER FROM {place}") as outcome:
        target.sql("CREATE TABLE early AS SELECT 1 id")
    equal(outcome.exception().pgcode, "55000")
    equal(target.sql("SELECT id, to_regclass('t') FROM early"), [(1, None)])

    database, table = f"RESTORE DATABASE postgres FROM {place} WITH (new_db_name = 'copy')", f"RESTORE TABLE t FROM {place}"
    cursor = target.connect().cursor()
    cursor.execute(f"BEGIN; {table}")
    with paused(target, "database_copy.rows_written", database):
        target.kill()
    target.start()
    equal(target.sql("SELECT count(*), to_regclass('t') FROM pg_database WHERE datname = 'copy'"), [(0, None)])
    equal(target.value(database, table, COUNT), 100)
    equal(target.database("copy").value(COUNT), 100)
    target.fails("42P04", database)
    target.fails("42P07", table)
    target.kill()


def test_erasure(node):
    erase, versions = "SELECT aerolith.ledger_erase('person', 'id', '1', '')", "SELECT id FROM person FOR SYSTEM_TIME ALL"
    node.sql("CREATE TABLE person (id int) WITH (ledger = 'append_only')", "INSERT INTO person VALUES (1), (2)")
    node.fails("42809", erase.replace("person", "t"))
    node.fails("42703", erase.replace("'id'", "'absent'"))
    cursor = node.connect().cursor()
    cursor.execute(f"BEGIN; {erase}")
    node.kill()
    node.start()
    equal(sorted(node.sql(versions)), [(1,), (2,)])
    equal(node.value(erase), 1)
    node.kill()
    node.start()
    equal(node.sql(versions), [(2,)])
    equal(node.value(erase), 0)


def check_copy(command, source):
    """Checks `aerolith decrypt` or `aerolith cluster recover` on the running node `source`, which has the table t."""
    copy = Node(start=False)
    command = *command, "--data-dir", source.data, "--into"
    rejected("in use by another server", *command, copy.data)
    source.sql("INSERT INTO t VALUES (101)")
    source.kill()
    link = WORK / f"link{source.port}"
    link.symlink_to(source.data)
    for target in source.data / "inner", link / "inner":
        rejected("is inside data directory", *command, target, unchanged=source.data)
    rejected("already exists", *command, source.data, unchanged=source.data)

    log = (source.data / "log").rename(WORK / f"log{source.port}")
    (source.data / "log").symlink_to(log)
    before = files(source.data), files(log)
    killed(1000, *command, copy.data)
    assert not copy.data.exists()
    rejected(f'remove its incomplete copy "{copy.data}.unfinished"', *command, copy.data)
    shutil.rmtree(f"{copy.data}.unfinished")
    run(BINARY, *command, copy.data)
    rejected("already exists", *command, copy.data, unchanged=copy.data)
    assert (files(source.data), files(log)) == before
    copy.start()
    equal(copy.value(COUNT), 101)
    copy.kill()


def test_decrypt(node):
    rejected("not an encrypted data directory", "decrypt", "--data-dir", node.data, "--into", WORK / "absent")
    key = WORK / "key"
    key.write_text("5a" * 32)
    key.chmod(0o600)
    rejected("in use by another server", "start", "--data-dir", node.data, "--port", free_port(), "--http-port=0",
             "--master-key", f"file:{key}")
    assert not (node.data / "keyring").exists()
    encrypted = Node("--master-key", f"file:{key}")
    encrypted.sql(TABLE)
    check_copy(["decrypt"], encrypted)


def test_init_join_and_recover(_):
    member = Node()
    member.sql(TABLE)
    authority, address = WORK / "ca", f"127.0.0.1:{free_port()}"
    run(BINARY, "cert", "ca", "--out", authority, "--cluster", "prod")
    init = "cluster", "init", "--cluster", "prod", "--ca", authority, "--listen", address, "--data-dir"
    join = "cluster", "join", "--ca", authority, "--node=2", "--listen=127.0.0.1:1", f"--peer=1={address}", "--data-dir"
    recover = "cluster", "recover", "--into", WORK / "absent", "--data-dir", member.data
    rejected("a server is running", *join, member.data)
    member.kill()
    rejected("not the data directory of a cluster node", *recover, unchanged=member.data)
    rejected("is not empty", *join, member.data, unchanged=member.data)
    unrelated = WORK / "unrelated"
    unrelated.mkdir()
    (unrelated / "notes").touch()
    for command, directory in (init, member.data), (join, WORK / "joining"):
        rejected("is not empty", *command, unrelated)
        killed(0, *command, directory)
        assert not (directory / "cluster").exists()
        run(BINARY, *command, directory)
        for repeated in init, join:
            rejected("already belongs to a cluster node", *repeated, directory, unchanged=directory)
    rejected("has already been created", *init, WORK / "second_founder", unchanged=authority)
    member.start()
    point, bytes_with_one_group = member.data / "cluster" / "recovery-point", 68
    wait_until(lambda: member.value(COUNT) and point.exists() and point.stat().st_size >= bytes_with_one_group)
    check_copy(["cluster", "recover"], member)
    (member.data / "store.unsound").touch()
    rejected("marked as corrupt", *recover, unchanged=member.data)


def test_certificates_and_demo(_):
    ours, theirs, demo = WORK / "ours", WORK / "theirs", WORK / "demo"
    for authority in ours, theirs:
        run(BINARY, "cert", "ca", "--out", authority, "--cluster", authority.name)
    rejected("already exists", "cert", "ca", "--out", ours, "--cluster", "ours", unchanged=ours)
    certify = "cert", "node", "--ca", ours, "--node=1", "--out"
    rejected("another certificate authority", *certify, theirs, unchanged=theirs)
    run(BINARY, "cluster", "init", "--cluster", "ours", "--ca", ours, "--listen", f"127.0.0.1:{free_port()}",
        "--data-dir", demo / "node1")
    rejected("already exists", *certify, demo / "node1/cluster", unchanged=demo)
    rejected("does not belong to a demo cluster", "demo", "--nodes=1", "--data-dir", demo, "--port", free_port(),
             unchanged=demo)


first_node = Node("--failpoints")
first_node.sql(TABLE)
run_tests(first_node)
