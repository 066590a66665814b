"""Connects watchers to the leader of three nodes, kills it while events are in flight, and resumes on the other nodes.

Every watcher has its own JWT under row security, so no two share a query. Each must receive exactly the public documents
and its private one, once and in order. Memory is the growth of the server's anonymous pages and page tables.
"""

import contextlib
import os
import re
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from api import ApiCluster, equal
from watching import JWT_OPTIONS, Watch, create_collection, member_token

WATCHERS = int(os.environ.get("WATCHERS", 5000))
ROUNDS = 3 if "--short" in sys.argv else 30
PRIVATE = 50  # this many watchers also get a private document
MAX_KILOBYTES = 50


def kilobytes(node):
    status = Path(f"/proc/{node.process.pid}/status").read_text()
    return sum(map(int, re.findall(r"(?:RssAnon|VmPTE):\s+(\d+)", status)))


@contextlib.contextmanager
def timed(count, what):
    start = time.monotonic()
    yield
    seconds = time.monotonic() - start
    print(f"{what}: {count} in {seconds:.1f} s, {count / seconds:.0f} per second")


def publish(node, keys, owner="all"):
    for key in keys:
        node.wait_for(f"""INSERT INTO feed (id, doc) VALUES ('{key}', '{{"owner": "{owner}"}}') ON CONFLICT DO NOTHING""", None)


def connect(node, number, **parameters):
    return Watch(node.client(token=member_token(str(number))), "feed", **parameters)


def for_all(open_watch):
    with ThreadPoolExecutor(8) as pool:
        return list(pool.map(open_watch, range(WATCHERS)))


def ids_until(watch, last):
    """Returns the ids up to `last`, or up to the loss of the connection."""
    ids = []
    with contextlib.suppress(ConnectionError):
        while last not in ids and (event := watch.event()):
            assert event["op"] == "insert", event
            ids.append(event["id"])
    return ids


def main():
    cluster = ApiCluster(3, *JWT_OPTIONS)
    leader = cluster.leader()
    others = [node for node in cluster.nodes if node is not leader]
    leader.sql("CREATE ROLE member")
    create_collection(leader, "feed", private=True)
    first = connect(leader, -1)
    publish(leader, ["warm-up"])
    first.expect("insert warm-up")
    before, during, after = ([f"{phase} {n}" for n in range(ROUNDS)] for phase in ("before", "during", "after"))

    baseline = kilobytes(leader)
    with timed(WATCHERS, "watchers connected"):
        watches = for_all(lambda number: connect(leader, number))
    with timed(WATCHERS * ROUNDS, "events delivered"):
        publish(leader, before)
        for watch in watches:
            equal(ids_until(watch, before[-1]), before)
    each = (kilobytes(leader) - baseline) / WATCHERS
    print(f"memory per watcher: {each:.1f} kB (target: under {MAX_KILOBYTES})")

    for number in range(PRIVATE):
        publish(leader, [f"private {number}"], number)
    publish(leader, during)
    leader.kill()
    received = [ids_until(watch, None) for watch in watches]
    print(f"watchers with undelivered events at the kill: {sum(during[-1] not in ids for ids in received)}")
    publish(others[0], after[:-1])
    with timed(WATCHERS, "watchers resumed and caught up"):
        for watch in watches:
            watch.socket.close()
        watches = for_all(lambda number: connect(others[number % 2], number, resume=watches[number].resume))
        publish(others[1], after[-1:])
        for number, watch in enumerate(watches):
            private = [f"private {number}"] if number < PRIVATE else []
            equal(received[number] + ids_until(watch, after[-1]), private + during + after)
    print("events lost, repeated, reordered or leaked: 0")
    return each >= MAX_KILOBYTES


sys.exit(main())
