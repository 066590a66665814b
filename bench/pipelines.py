"""Compares aggregation pipelines with MongoDB: the servers' CPU time, or the results of generated pipelines.

MongoDB is the program in MONGOD, or is installed from conda-forge. It is measured with its default settings and with
only its classic engine, and the ratio uses the faster of the two. AEROLITH_SEED repeats a comparison.
"""

import argparse
import collections
import json
import os
import random
import sys
import time

import mongodb
import pipeline_model as model
from api import BINARY, ApiCluster, ApiNode, run

WORKLOADS = {
    "$group, 3 groups": [{"$group": {"_id": "$status", "n": {"$sum": 1}}}],
    "$group, 100 groups": [{"$group": {"_id": "$address.city", "total": {"$sum": "$amount"}, "q": {"$avg": "$qty"}}}],
    "$group, many groups": [{"$group": {"_id": "$customer", "total": {"$sum": "$amount"}, "q": {"$max": "$qty"}}}],
    "$group, compound key": [{"$group": {"_id": {"s": "$status", "c": "$address.city"},
                                         "total": {"$sum": {"$multiply": ["$amount", "$qty"]}}}},
                             {"$sort": {"_id": 1}}],
    "$group, $first and set": [{"$group": {"_id": "$status", "a": {"$first": "$amount"}, "q": {"$addToSet": "$qty"}}},
                               {"$set": {"q": {"$size": "$q"}}}],
    "$match, $group": [{"$match": {"qty": {"$gt": 4}}}, {"$group": {"_id": "$status", "a": {"$min": "$amount"}}}],
    "$unwind, $group": [{"$unwind": "$items"}, {"$group": {"_id": "$items.sku", "total": {"$sum": "$items.price"}}}],
}
OTHER_WORKLOADS = {
    "$lookup, $group": [{"$lookup": {"from": "customers", "localField": "customer", "foreignField": "number",
                                     "as": "buyer"}},
                        {"$unwind": "$buyer"}, {"$group": {"_id": "$buyer.tier", "n": {"$sum": 1}}}],
    "$addFields, $sort, $limit": [{"$addFields": {"total": {"$multiply": ["$amount", "$qty"]}}},
                                  {"$sort": {"total": -1, "_id": 1}}, {"$limit": 10}],
}
INDEXES = [{"keys": {"i": 1}}, {"keys": {"n": -1, "m.x": 1}}, {"keys": {"a": 1}, "multikey": True},
           {"keys": {"$**": 1}}]

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("binary")
parser.add_argument("--documents", type=int, default=200_000, help="size of the measured collection")
parser.add_argument("--nodes", type=int, default=1)
parser.add_argument("--all", action="store_true", help="also measure $lookup and $sort, which takes minutes")
parser.add_argument("--compare", type=int, metavar="N", help="only compare the results of N generated pipelines")
parser.add_argument("--record", action="store_true", help=f"only write MongoDB's answers to {model.CASES.name}")
options = parser.parse_args()


def mongo_load(name, documents):
    for start in range(0, len(documents), 5000):
        mongo.run(insert=name, documents=documents[start:start + 5000])


def mongo_aggregate(name, pipeline):
    """Returns None if the pipeline fails."""
    reply = mongo.send(aggregate=name, pipeline=pipeline, cursor={"batchSize": 10 ** 6})
    assert not reply["ok"] or reply["cursor"]["id"] == 0, "the result does not fit in one batch"
    return reply["cursor"]["firstBatch"] if reply["ok"] else None


def as_written(value):
    """Keeps MongoDB from reordering the stages of a pipeline, and of those in it."""
    if isinstance(value, list):
        return [part for stage in value for part in (as_written(stage), {"$_internalInhibitOptimization": {}})]
    if "$facet" in value:
        return {"$facet": {name: as_written(stages) for name, stages in value["$facet"].items()}}
    if "pipeline" in value.get("$lookup", {}):
        return {"$lookup": value["$lookup"] | {"pipeline": as_written(value["$lookup"]["pipeline"])}}
    return value


def start_nodes():
    return ApiCluster(options.nodes).nodes if options.nodes > 1 else [ApiNode()]


def load(nodes, name, documents, indexes=()):
    model.load(nodes[0].client(), name, documents, indexes)
    if len(nodes) > 1:
        nodes[0].sql(f"ALTER TABLE {name} SPLIT INTO 4")
    nodes[0].sql(f"ANALYZE {name}")
    mongo_load(name, documents)


def record():
    stored, cases = model.read_cases()
    for name, documents in stored.items():
        mongo_load(name, documents)
    lines = [{"collection": name, "documents": documents} for name, documents in stored.items()]
    for case in cases:
        result = mongo_aggregate(*model.case_pipeline(case))
        if result and case.get("unordered"):
            result.sort(key=json.dumps)
        lines.append(case | {"result": result})
    model.CASES.write_text("".join(json.dumps(line, separators=(",", ":"), allow_nan=False) + "\n" for line in lines))


def compare(nodes):
    """The optimizers decide whether an unused expression fails, so a failure of MongoDB alone is only counted."""
    seed = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
    print("seed", seed)
    generator, outcomes = model.Generator(seed), collections.Counter()
    documents = generator.documents(40)
    load(nodes, "plain", documents)
    load(nodes, "indexed", documents, INDEXES)
    load(nodes, "others", generator.documents(12), INDEXES[:1])
    clients = [node.client() for node in nodes]
    for number in range(options.compare):
        (pipeline, ordered), name = generator.pipeline(), generator.choice(["plain", "indexed"])
        expected = mongo_aggregate(name, pipeline)
        actual = model.aggregate(clients[number % len(clients)], name, pipeline)
        if expected is None:
            outcome = "both failed" if actual is None else "only MongoDB failed"
        elif actual is not None and model.comparable(actual, ordered) == model.comparable(expected, ordered):
            outcome = "equal"
        elif actual is None and mongo_aggregate(name, as_written(pipeline)) is None:
            outcome = "MongoDB fails without its optimizer"
        else:
            outcome = "different"
            print(name, json.dumps(pipeline), f"\n  MongoDB:    {expected}"[:1500], f"\n  AerolithDB: {actual}"[:1500])
        outcomes[outcome] += 1
    print(dict(outcomes))
    sys.exit(outcomes["different"] > 0)


def cpu_time(servers, work):
    """Returns the least CPU milliseconds of three runs, or of fewer if they take two seconds, and the result."""
    def now():
        return sum(time.clock_gettime(~server.process.pid << 3 | 2) for server in servers)  # clock_getcpuclockid()

    times = []
    while len(times) < 3 and sum(times) < 2000:
        start, result = now(), work()
        times.append((now() - start) * 1000)
    return min(times), result


def measure(nodes):
    generator, customers = random.Random(1), options.documents // 10
    load(nodes, "orders", [{"_id": f"{n:09}", "customer": generator.randrange(customers), "qty": generator.randrange(9),
                            "status": generator.choice(["new", "paid", "sent"]), "note": f"order {n} " * 8,
                            "amount": generator.randrange(100_000) / 100,
                            "address": {"city": f"city {generator.randrange(100)}", "zip": n % 9973},
                            "items": [{"sku": f"s{generator.randrange(97)}", "price": 12.5} for _ in range(2)]}
                           for n in range(options.documents)])
    load(nodes, "customers", [{"_id": f"{n:09}", "number": n, "tier": n % 5} for n in range(customers)],
         [{"keys": {"number": 1}}])
    mongo.run(createIndexes="customers", indexes=[{"key": {"number": 1}, "name": "number"}])
    # Scans would otherwise build the segments in the background, at an unknown time.
    nodes[0].sql("ALTER TABLE orders SET (segments = on)")
    client = nodes[-1].client()
    print(f"{'CPU ms':26} {'AerolithDB':>10} {'MongoDB':>10} {'classic':>10}  ratio")
    for name, pipeline in (WORKLOADS | OTHER_WORKLOADS if options.all else WORKLOADS).items():
        ours, actual = cpu_time(nodes, lambda: model.aggregate(client, "orders", pipeline))
        theirs = []
        for engine in ["trySbeRestricted", "forceClassicEngine"]:
            mongo.run(setParameter=1, internalQueryFrameworkControl=engine, **{"$db": "admin"})
            spent, expected = cpu_time([mongo], lambda: mongo_aggregate("orders", pipeline))
            theirs.append(spent)
        assert model.comparable(actual, False) == model.comparable(expected, False), name
        print(f"{name:26} {ours:10.0f} {theirs[0]:10.0f} {theirs[1]:10.0f}  {min(theirs) / ours:5.1f}")


print(run(BINARY, "version").strip())
mongo = mongodb.start() or sys.exit(1)
if options.record:
    record()
else:
    (compare if options.compare else measure)(start_nodes())
