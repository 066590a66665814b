"""Tests the limits on what a client can write to the server log."""

import contextlib
import sys
from pathlib import Path

import psycopg2

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import Node, run_tests


def test_long_values_are_shortened(node):
    node.fails("22P02", f"SELECT '{'x' * 8_000_000}'::int")
    assert node.log.stat().st_size < 200_000
    assert "more bytes)" in node.log.read_text()


def test_a_flood_silences_only_its_role(node):
    node.sql("CREATE ROLE loud LOGIN", "CREATE ROLE calm LOGIN")
    before = node.log.stat().st_size
    with contextlib.closing(node.database("postgres", "loud").connect()) as connection:
        for _ in range(200):
            with contextlib.suppress(psycopg2.DataError):
                connection.cursor().execute("SELECT repeat('x', 50000)::int")
            connection.cursor().execute("DO $$BEGIN RAISE LOG '%', repeat('y', 50000); END$$")
    assert node.log.stat().st_size - before < 5_000_000  # of 20 MB; the flood can span several windows
    node.database("postgres", "calm").fails("22P02", "SELECT 'still logged'::int")
    text = node.log.read_text()
    assert "omitting the errors and notices of role loud" in text and "still logged" in text


standalone = Node()
standalone.stop()
(standalone.data / "pg_hba.conf").write_text("local all all trust\n")
standalone.start()
run_tests(standalone)
