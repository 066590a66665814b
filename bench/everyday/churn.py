"""Compares the server's CPU time for statements on tables with deleted rows, large values and recent changes.
Arguments: our pid, our conninfo, PostgreSQL's conninfo."""
import statistics
import sys

from server import Server

DEQUEUE = "DELETE FROM queue WHERE id IN (SELECT id FROM queue ORDER BY id FOR UPDATE SKIP LOCKED LIMIT 1)"
SETUP = """
    CREATE TABLE queue (id bigint PRIMARY KEY, payload text);
    INSERT INTO queue SELECT g, md5(g::text) FROM generate_series(1, 100000) g;
    CREATE TABLE files (id int PRIMARY KEY, hits int, body text);
    INSERT INTO files SELECT 1, 0, string_agg(md5(g::text), '') FROM generate_series(1, 32768) g;
    CREATE TABLE counters (id int PRIMARY KEY, n int);
    INSERT INTO counters SELECT g, 0 FROM generate_series(1, 100000) g"""
# The name, the statement that is measured, one that runs unmeasured before it, and the repetitions in a round.
WORKLOADS = [
    ("dequeue after 90,000 deletes", DEQUEUE, None, 200),
    ("update beside a 1 MB value", "UPDATE files SET hits = hits + 1 WHERE id = 1", None, 200),
    ("VACUUM after 100 changes", "VACUUM counters", "UPDATE counters SET n = n + 1 WHERE id % 1000 = 0", 5),
]


def micros(server, sql, before, repetitions):
    total = 0
    for _ in range(repetitions):
        if before:
            server.run(before)
        start = server.cpu_micros()
        server.run(sql)
        total += server.cpu_micros() - start
    return total / repetitions


servers = [Server(sys.argv[2], sys.argv[1]), Server(sys.argv[3])]
for each in servers:
    for statement in [SETUP, "VACUUM ANALYZE queue, files, counters", "DELETE FROM queue WHERE id <= 90000"]:
        each.run(statement)
for name, *workload in WORKLOADS:
    rounds = [[micros(each, *workload) for each in servers] for _ in range(7)]
    ours, theirs = (statistics.median(column) for column in zip(*rounds))
    print(f"{name:32} {ours:9.0f} us {theirs:9.0f} us   x {ours / theirs:.2f}")
