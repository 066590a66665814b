#!/usr/bin/python3
"""transfers.py BINARY: moves shapes with `aerolith migrate`, logical replication, a changefeed and Parquet, on six nodes."""
import io
import os
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import BINARY, PG_BIN, Postgres, TrustingCluster, equal, run, run_tests

os.environ["PATH"] = f"{PG_BIN}:{os.environ['PATH']}"
TABLE = """CREATE EXTENSION postgis; CREATE TABLE place (id int PRIMARY KEY, g geometry, earth geography(Point));
    CREATE INDEX ON place USING gist (g)"""
ROWS = """INSERT INTO place VALUES (1, 'SRID=2056;POLYGON Z((0 0 1,3 0 1,0 3 2,0 0 1))', 'POINT(7.1 46.123456789012345)'),
    (2, 'POINT M EMPTY', NULL), (3, 'CIRCULARSTRING(0 0,1 1,2 0)', 'POINT(-180 90)')"""
CHANGES = "UPDATE place SET g = st_translate(g, 0.1, 0) WHERE id = 1; INSERT INTO place VALUES (4, 'POINT(1 2)', 'POINT(1 2)')"
CONTENTS = "SELECT id, g::text, earth::text FROM place ORDER BY id"


def test_migrate(postgres, cluster):
    source, target = postgres.create_database("moved"), cluster.nodes[-1].database("moved")
    source.sql(TABLE, ROWS, "INSERT INTO spatial_ref_sys (srid, proj4text) VALUES (990001, '+proj=merc')")
    command = BINARY, "migrate", "--from", source.conninfo, "--to", target.conninfo
    run(*command)
    source.sql(CHANGES)
    expected = source.sql(CONTENTS)
    run(*command, "--cutover")
    equal(target.sql(CONTENTS), expected)
    equal(target.sql("SELECT proj4text FROM spatial_ref_sys WHERE srid = 990001"), [("+proj=merc",)])


def test_postgresql_subscribes(postgres, cluster):
    for form in ("false", "true"):
        source, target = cluster.nodes[-1].create_database(f"binary_{form}"), postgres.create_database(f"binary_{form}")
        source.sql(TABLE, ROWS, "CREATE PUBLICATION places FOR TABLE place")
        target.sql(TABLE, f"CREATE SUBSCRIPTION binary_{form} CONNECTION '{source.conninfo}' PUBLICATION places WITH (binary = {form})")
        target.wait_for("SELECT srsubstate FROM pg_subscription_rel", "r")
        source.sql(CHANGES)
        target.wait_for(CONTENTS, source.sql(CONTENTS))


def test_changefeed_and_parquet(_, cluster):
    database = cluster.nodes[-1].create_database("files")
    database.sql(TABLE, ROWS)
    expected = database.sql(CONTENTS)
    messages = database.sql("CREATE CHANGEFEED FOR TABLE place WITH (initial_scan = 'only')")
    equal(sorted(tuple(value["after"].values()) for _, _, value in messages), expected)
    cursor, file = database.connect().cursor(), io.BytesIO()
    cursor.copy_expert("COPY place TO STDOUT (FORMAT parquet)", file)
    cursor.execute("TRUNCATE place")
    cursor.copy_expert("COPY place FROM STDIN (FORMAT parquet)", io.BytesIO(file.getvalue()))
    equal(database.sql(CONTENTS), expected)


run_tests(Postgres(), TrustingCluster(6))
