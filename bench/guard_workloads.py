"""The workloads of guard.py.

A data function loads tables into the schema NAME_tables, where NAME is the name of the function. A step does a fixed
amount of work, which depends only on the number of the turn, and should take some tens of milliseconds.
"""
import collections
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from scale_out import KEYS, LOADS, create_tables

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE / "everyday"))
from measure import instance, read_workloads  # noqa: E402

TPCH_SCALE = "0.05"
TPCH_FOLDER = HERE.parent / f"build/bench/tpch-{TPCH_SCALE}"
EVERYDAY = read_workloads(HERE / "everyday/shop.txt")

Workload = collections.namedtuple("Workload", "nodes data steps blocks", defaults=[24])


def tpch_folder():
    """Returns the folder with the data and the queries of TPC-H, or None if it cannot be generated."""
    if not TPCH_FOLDER.exists():
        if not shutil.which("micromamba"):
            return None
        TPCH_FOLDER.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=TPCH_FOLDER.parent) as folder:
            (data := Path(folder, "data")).mkdir()
            subprocess.run([HERE / "generate-tpc.sh", "tpch", TPCH_SCALE, data], check=True)
            shutil.rmtree(data / "duckdb")
            data.rename(TPCH_FOLDER)
    return TPCH_FOLDER


def run_sql(side, text):
    """Runs a psql script on node 1, and discards its rows."""
    side.sql(1, f"\\o /dev/null\n{text}\n;\n\\o\n")


def run_pgbench(side, node, schema, *options):
    run = subprocess.run(["pgbench", *options, side.conninfo(node, schema)], capture_output=True, text=True)
    if run.returncode != 0:
        sys.exit(f"bench: pgbench {' '.join(options)} failed\n{run.stderr}")


def default(side):
    create_tables(side, "default")


def sharded(side):
    create_tables(side, "sharded")


def accounts(side):
    run_sql(side, "CREATE SCHEMA accounts_tables")
    run_pgbench(side, 1, "accounts", "--initialize", "--scale=1")


def shop(side):
    run_sql(side, f"CREATE SCHEMA shop_tables;\n\\i '{HERE}/everyday/shop.sql'")
    run_sql(side, ";\n".join(text for name, text in EVERYDAY if name == "setup"))


def events(side):
    with open(side.folder / "events.tsv", "w") as file:
        subprocess.run(["awk", "-v", "n=20000", "-f", HERE.parent / "examples/documents/events.awk"], stdout=file,
                       check=True)
    run_sql(side, f"""CREATE SCHEMA events_tables; CREATE TABLE event (id bigint PRIMARY KEY, doc jsonb);
        \\copy event FROM '{file.name}'
        CREATE INDEX ON event USING gin (doc); ANALYZE event; ALTER TABLE event SET (segments = on)""")


def tpch(side):
    run_sql(side, f"CREATE SCHEMA tpch_tables;\n\\i '{HERE}/tpch/schema.sql'")
    for file in sorted(TPCH_FOLDER.glob("*.tsv")):
        run_sql(side, f"\\copy {file.stem} FROM '{file}'\nALTER TABLE {file.stem} SET (segments = on); ANALYZE {file.stem}")
    run_sql(side, "CREATE INDEX ON lineitem (l_partkey, l_suppkey); CREATE INDEX ON orders (o_custkey); "
                  "CREATE INDEX ON partsupp (ps_suppkey)")


def pgbench(nodes, data, script, transactions, clients=1, at="leader", protocol="prepared"):
    """Returns a workload with a built-in script of pgbench or, unless `data` is accounts, a load of scale_out.py."""
    def step(side, turn):
        source = f"--builtin={script}"
        if data is not accounts:
            (side.folder / "script.sql").write_text(KEYS + LOADS[script][0])
            source = f"--file={side.folder}/script.sql"
        run_pgbench(side, side.roles[at], data.__name__, "--no-vacuum", source, f"--protocol={protocol}",
                    f"--client={clients}", f"--transactions={transactions // clients}", f"--random-seed={turn + 1}")

    return Workload(nodes, data, [step])


def statements(texts, repetitions=1, before="", after=""):
    """Returns a step that runs the statements, in which {n} differs with each repetition."""
    return lambda side, turn: run_sql(side, ";\n".join(
        [before, *(instance(text, turn * repetitions + i) for i in range(repetitions) for text in texts), after]))


def everyday(prefix, repetitions, **options):
    return statements([text for name, text in EVERYDAY if name.startswith(prefix)], repetitions, **options)


def tpch_query(number):
    return lambda side, turn: run_sql(side, (TPCH_FOLDER / f"{number}.sql").read_text())


def bulk_load(side, turn):
    run_sql(side, f"""CREATE TABLE loaded (id bigint PRIMARY KEY, doc text);
        \\copy loaded FROM '{side.folder}/events.tsv'
        DROP TABLE loaded""")


DOCUMENTS = [
    statements(["""SELECT count(*) FROM event WHERE doc @> '{"user": {"id": {n}}}'"""], 100),
    statements(["SELECT sum(jsonb_path_query_first(doc, '$.user.id')::int) FROM event WHERE doc ->> 'kind' > 'kind 1'"]),
    statements(["BEGIN; INSERT INTO event SELECT -id, doc::text::jsonb FROM event WHERE id <= 300; ROLLBACK"]),
]
DDL = statements(["CREATE TABLE migrated (id serial PRIMARY KEY, name text NOT NULL)", "CREATE INDEX ON migrated (name)",
                  "ALTER TABLE migrated ADD COLUMN n int DEFAULT 0", "DROP TABLE migrated"], 15)
PLANNING = everyday(("key", "join_one", "join_chain", "join_outer"), 8,
                    before="SET aerolith.query_cache = off", after="RESET aerolith.query_cache")

# Sorted by the number of nodes. Most commits have one client: with more, a slower server forms larger batches, which
# hides a part of the slowdown.
WORKLOADS = {
    "select-only": pgbench(1, accounts, "select-only", 2000, clients=4),
    "tpcb-like": pgbench(1, accounts, "tpcb-like", 150),
    "commit": pgbench(1, default, "update", 600),
    "everyday": Workload(1, shop, [everyday(*each) for each in (
        ("key", 10), ("bound", 3), ("page", 1), ("join", 2), ("catalog", 3), ("write", 5))], 16),
    "planning": Workload(1, shop, [PLANNING]),
    "plpgsql": Workload(1, shop, [everyday("plpgsql", 5)]),
    "documents": Workload(1, events, DOCUMENTS),
    "bulk-load": Workload(1, events, [bulk_load]),
    "ddl": Workload(1, default, [DDL]),
    "tpch": Workload(1, tpch, [tpch_query(number) for number in range(1, 23)], 12),
    "commit-3": pgbench(3, default, "update", 150),
    "commit-3-batched": pgbench(3, default, "update", 480, clients=16),
    "tpcb-like-3": pgbench(3, accounts, "tpcb-like", 50, at="follower"),
    "commit-6": pgbench(6, default, "update", 120),
    "tpcb-like-6": pgbench(6, sharded, "tpcb-like", 25),
}
