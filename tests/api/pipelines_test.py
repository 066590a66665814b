"""Tests aggregation pipelines. `bench/pipelines.sh --compare` also runs generated ones beside MongoDB."""

import json

import pipeline_model as model
from api import ApiNode, equal, run_tests
from pipeline_model import COLLECTIONS as C
from pipeline_model import aggregate, load


def fails(client, name, pipeline, sqlstate, text="", status=400):
    message = client.post(f"{C}/{name}/aggregate", pipeline).expect(status, sqlstate).json["message"]
    assert text in message, message


def lookup(source, local, foreign):
    return {"$lookup": {"from": source, "localField": local, "foreignField": foreign, "as": "found"}}


def test_answers_of_mongodb(node, client):
    collections, cases = model.read_cases()
    for name, documents in collections.items():
        load(client, name, documents)
    for indexed in [False, True]:
        wrong = []
        for case in cases:
            if indexed and "expression" in case:
                continue
            actual, expected = (result and model.comparable(result, not case.get("unordered"))
                                for result in (aggregate(client, *model.case_pipeline(case)), case["result"]))
            if actual != expected:
                wrong.append(f"{json.dumps(case)}\n  got {actual}")
        assert not wrong, f"{len(wrong)} cases differ, {indexed=}:\n" + "\n".join(wrong[:20])
        for name in [] if indexed else ["mixed", "others"]:
            for index in [{"keys": {"i": 1}}, {"keys": {"n": -1}}, {"keys": {"$**": 1}}]:
                client.post(f"{C}/{name}/indexes", index).expect(204)


def test_plans(node, client):
    load(client, "orders", [], [{"keys": {"n": 1}}])
    node.sql("INSERT INTO orders (id, doc) SELECT i, jsonb_build_object('n', i, 'next', (i + 1)::text, 'k', i % 7) "
             "FROM generate_series(1, 3000) i", "ANALYZE orders")

    def plan(*stages):
        return client.post(f"{C}/orders/explain", {"pipeline": stages}).expect(200).body.decode()

    for before in [[], [{"$sort": {"k": 1}}], [{"$match": {"k": 1}}]]:
        assert "Index Cond" in plan(*before, {"$match": {"n": {"$lt": 5}}}), before
    assert "Index Scan" in plan({"$sort": {"n": -1}}, {"$project": {"k": 1}}, {"$skip": 2}, {"$limit": 3})
    assert "Sort" not in plan({"$sort": {"k": 1}}, {"$group": {"_id": "$k", "n": {"$first": "$n"}}})
    correlated = {"$lookup": {"from": "orders", "let": {"v": "$next"}, "as": "found",
                              "pipeline": [{"$match": {"$expr": {"$eq": ["$next", "$$v"]}}}]}}
    for stage in [lookup("orders", "next", "next"), correlated]:
        text = plan(stage)
        assert "Hash Cond" in text and text.count("on orders") == 2, text
    for field in ["_id", "n"]:
        assert "Seq Scan" not in plan({"$match": {"_id": "5"}}, lookup("orders", "next", field)), field
    periods = [{"$group": {"_id": {"week": "$k", "n": "$n"}}}, {"$project": {"p": "$_id", "_id": 0}}]
    equal(aggregate(client, "orders", periods + [{"$sort": {"p": 1}}, {"$limit": 1}]), [{"p": {"week": 0, "n": 7}}])
    equal(aggregate(client, "orders", [{"$match": {"n": 5}}, lookup("orders", "next", "_id"), {"$unwind": "$found"},
                                       {"$project": {"n": "$found.n"}}]), [{"_id": "5", "n": 6}])


def test_privileges(node, client):
    load(client, "pay", [{"_id": "a", "who": "clerk", "sum": 1, "pin": 7}, {"_id": "b", "who": "boss", "sum": 0}])
    load(client, "notes", [{"_id": "n", "of": ["a", "b"]}])
    clerk = node.create_user("clerk")
    node.sql("ALTER TABLE notes OWNER TO clerk")
    join = [lookup("pay", "of", "_id"), {"$project": {"found": 1, "_id": 0}}]
    fails(clerk, "pay", [], "42501", status=403)
    fails(clerk, "notes", join, "42501", status=403)
    node.sql("GRANT SELECT ON pay TO clerk", "ALTER TABLE pay ENABLE ROW LEVEL SECURITY",
             "CREATE POLICY own ON pay USING (doc ->> 'who' = current_user)",
             "CREATE POLICY pin ON pay USING (aerolith.mask(doc, doc - 'pin'))")
    visible = {"_id": "a", "who": "clerk", "sum": 1}
    equal(aggregate(clerk, "notes", join), [{"found": [visible]}])
    # The hidden document would divide by zero.
    equal(aggregate(clerk, "pay", [{"$match": {"$expr": {"$divide": [1, "$sum"]}}}]), [visible])
    equal(aggregate(clerk, "pay", [{"$group": {"_id": "$pin", "n": {"$sum": 1}}}]), [{"_id": None, "n": 1}])
    clerk.post(f"{C}/notes/explain", {"pipeline": []}).expect(200)
    clerk.post(f"{C}/notes/explain", {"pipeline": join}).expect(403, "42501")
    node.sql("CREATE SCHEMA hidden; CREATE TABLE hidden.pay (LIKE pay)")
    assert client.post(f"{C}/notes/aggregate", [lookup("hidden.pay", "a", "a")]).status // 100 == 4


def test_names_are_not_sql(node, client):
    for number, name in enumerate(["a'); DROP TABLE t; --", 'b"', "c\\'", "{}", "d$1", "doc", "é "]):
        load(client, f"t{number}", [{"_id": "1", name: [2, 1]}], [{"keys": {name + "x": 1}}])
        path = "$" + name
        equal(aggregate(client, f"t{number}", [
            {"$match": {name: 1, name + "x": None}}, {"$unwind": {"path": path, "includeArrayIndex": f"i.{name}"}},
            {"$lookup": {"from": f"t{number}", "localField": name, "foreignField": name, "as": f"{name}2.{name}"}},
            {"$sort": {name: 1}}, {"$group": {"_id": {name: "$_id"}, name: {"$push": path}}}, {"$sort": {"_id": 1}},
            {"$facet": {name: [], "n": [{"$count": name}]}}]),
            [{name: [{"_id": {name: "1"}, name: [1, 2]}], "n": [{name: 1}]}])


def test_refusals(node, client):
    load(client, "one", [{"_id": "1", "a": [1]}])
    for stage, name in [({"$out": "x"}, "$out"), ({"$set": {"a": {"$function": {}}}}, "$function"),
                        ({"$set": {"a": "$$NOW"}}, "$$NOW"), ({"$match": {"$where": "1"}}, "$where"),
                        ({"$group": {"_id": 1, "a": {"$topN": {}}}}, "$topN"),
                        ({"$set": {"a": {"$filter": {"input": "$a", "cond": 1, "limit": 1}}}}, "limit")]:
        fails(client, "one", [{"$skip": 0}, stage], "0A000", name)
        fails(client, "one", [{"$facet": {"a": [stage]}}], "0A000", "stage 1: stage 1: ")
    for body in [{}, {"pipeline": {}}, {"pipeline": [], "collation": {}}, [1], [{}], [{"$match": 1}],
                 [{"$set": {"a": "$$v"}}]]:
        fails(client, "one", body, "22023")
    fails(client, "one", [lookup("absent", "a", "a")], "42P01", status=404)


def test_limits(node, client):
    equal(aggregate(client, "one", [{"$set": {"b": {"$sum": ["$b", 1]}}}, {"$match": {"b": {"$gt": 0}}}] * 50),
          [{"_id": "1", "a": [1], "b": 50}])
    fails(client, "one", [{"$skip": 0}] * 101, "54001")
    fails(client, "one", [{"$facet": {f"f{n}": [] for n in range(101)}}], "54001")
    fails(client, "one", [{"$group": {"_id": 1} | {f"f{n}": {"$min": "$a"} for n in range(20000)}}], "54001")
    fails(client, "one", [{"$unwind": "$" + ".".join(["abcd"] * 200)}] * 9, "54001")
    client.post(f"{C}/one/aggregate", body='[{"$set":{"a":' + '{"$not":' * 5000).expect(400, "54001")
    nested = {"$reduce": {"input": [0] * 900, "initialValue": 1, "in": [[[[[[[[[["$$value"]]]]]]]]]]}}
    fails(client, "one", [{"$set": {"a": nested}}], "54001", "levels deep")
    large = {"$replaceAll": {"input": "a" * 20000, "find": "a", "replacement": "b" * 20000}}
    fails(client, "one", [{"$set": {"a": large}}], "54000", status=413)
    hasty = node.create_user("hasty")
    node.sql("ALTER ROLE hasty SET statement_timeout = '100ms'", "GRANT SELECT ON one TO hasty")
    endless = 1
    for _ in range(4):
        endless = {"$reduce": {"input": [0] * 1000, "initialValue": "$a", "in": endless}}
    fails(hasty, "one", [{"$set": {"a": endless}}], "57014", status=504)


server = ApiNode()
run_tests(server, server.client())
