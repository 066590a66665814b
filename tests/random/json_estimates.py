"""Compares the planner's estimates for generated conditions on documents with their row counts."""

import os
import random
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1] / "replication"))
from servers import TrustingNode, run_tests

SEED = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
pick = random.Random(SEED)
CONDITIONS, ROWS = 200, 20000
DOCUMENTS = f"""CREATE TABLE sale AS SELECT jsonb_strip_nulls(jsonb_build_object(
    'state', (ARRAY['paid', 'sent', 'open', 'lost'])[1 + floor(4 * random() ^ 4)], 'total', round((1000 * random() ^ 2)::numeric, 2),
    'gift', CASE WHEN random() < 0.05 THEN true END, 'buyer', jsonb_build_object('id', floor(random() * 500), 'land', 'c' || floor(40 * random() ^ 3)),
    'tags', jsonb_build_array('t' || floor(30 * random() ^ 2), 't' || floor(30 * random())),
    'items', (SELECT jsonb_agg(jsonb_build_object('sku', 's' || floor(200 * random() ^ 2), 'count', i)) FROM generate_series(0, n % 3) i))) AS doc
    FROM generate_series(1, {ROWS}) n"""


def condition():
    state, land = pick.choice(["paid", "sent", "open", "lost", "none"]), f"c{pick.randrange(40)}"
    total, buyer, tag, sku = pick.randrange(1000), pick.randrange(500), f"t{pick.randrange(30)}", f"s{pick.randrange(200)}"
    order = pick.choice(["<", ">"])
    return pick.choice([
        f"doc ->> 'state' = '{state}'", f"doc ->> 'state' <> '{state}'", f"doc #>> '{{buyer,land}}' IN ('{land}', 'c39')",
        f"(doc ->> 'total')::numeric {order} {total}", f"(doc -> 'buyer' ->> 'id')::int = {buyer}",
        f"(doc ->> 'total')::numeric BETWEEN {total} AND {total + 50}", f"doc ->> 'gift' IS {pick.choice(['', 'NOT'])} NULL", "doc ? 'gift'",
        f"""doc @> '{{"state": "{state}"}}'""", f"""doc @> '{{"buyer": {{"land": "{land}"}}, "state": "paid"}}'""",
        f"""doc @> '{{"tags": ["{tag}"]}}'""", f"""doc -> 'items' @> '[{{"sku": "{sku}"}}]'""",
        f"doc @? '$.total ? (@ {order} {total})'", f"""doc @? '$.items[*] ? (@.sku == "{sku}")'""", f"doc @@ '$.buyer.id == {buyer}'",
        f"json_value(doc, '$.buyer.land') = '{land}'", f"json_value(doc, '$.total' RETURNING numeric) {order} {total}"])


def test_most_estimates_are_within_a_factor_of_three(node):
    print(f"seed {SEED}", flush=True)
    node.sql(f"SELECT setseed({pick.random()})", DOCUMENTS, "ANALYZE")
    good = 0
    for text in (condition() for _ in range(CONDITIONS)):
        estimate = node.value(f"EXPLAIN (FORMAT JSON) SELECT * FROM sale WHERE {text}")[0]["Plan"]["Plan Rows"]
        actual = max(1, node.value(f"SELECT count(*) FROM sale WHERE {text}"))
        if actual / 3 <= estimate <= actual * 3:
            good += 1
        else:
            print(f"{text}: {estimate} rows estimated, {actual} found")
    print(f"{good} of {CONDITIONS} estimates are within a factor of 3")
    assert good >= 0.9 * CONDITIONS


run_tests(TrustingNode("-c", "aerolith.cardinality_feedback=off", "-c", "max_parallel_workers_per_gather=0"))
