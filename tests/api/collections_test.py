"""Tests /api/v1/collections. AEROLITH_SEED and AEROLITH_QUERIES control the generated queries."""

import concurrent.futures
import json
import os
import re
import urllib.parse
from pathlib import Path

import document_model as model
from api import PASSWORD, ApiCluster, ApiNode, equal, run, run_tests
from servers import PG_BIN

C = "/api/v1/collections"


def create(client, name, documents=(), **options):
    client.post(C, {"name": name} | options).expect(201)
    client.post(f"{C}/{name}/import", body="\n".join(map(json.dumps, documents))).expect(200)
    return f"{C}/{name}"


def find(client, collection, **query):
    """Returns the documents of all pages."""
    page, found = {"next": None}, []
    while True:
        page = client.post(f"{collection}/query", query | {"after": page["next"]}).expect(200).json
        found += [{"_id": entry["id"]} | entry["document"] for entry in page["documents"]]
        if not page["next"]:
            return found


def export(client, collection, **query):
    return [json.loads(line) for line in client.post(f"{collection}/export", query).expect(200).body.splitlines()]


def check_uses_index(client, collection, query):
    plan = client.post(f"{collection}/explain", query).expect(200).body.decode()
    rows = max(map(int, re.findall(r"actual.*rows=(\d+)", plan)))
    # If half of the documents match, a scan in the order of the ids also fills a page at once.
    may_scan = query.keys() <= {"sort", "limit"} or query == {"filter": {"odd": 1}, "limit": 5}
    assert 0 < rows < 300 and ("Index Cond" in plan or may_scan), f"{query}\n{plan}"


def test_masks(node, client):
    cards = create(client, "cards", [{"_id": "a", "pin": 2}, {"_id": "b", "pin": 1}])
    teller = node.create_user("teller")
    node.sql("GRANT ALL ON cards TO teller", "CREATE POLICY pin ON cards USING (aerolith.mask(doc, doc - 'pin'))")
    equal(find(teller, cards, sort={"pin": 1}, limit=1), [{"_id": "a"}, {"_id": "b"}])
    equal(find(teller, cards, filter={"pin": 1}), [])
    stored_etag = client.get(f"{cards}/documents/a").headers["ETag"]
    equal(teller.get(f"{cards}/documents/a", headers={"If-None-Match": stored_etag}).expect(200).json, {})
    teller.patch(f"{cards}/documents/a", {"n": 1}).expect(403, "42501")
    teller.put(f"{cards}/documents/a", {"pin": 3}).expect(200)
    node.sql("DROP TABLE cards")


def test_readme(node, client):
    readme = (Path(__file__).resolve().parents[2] / "README.md").read_text().replace("localhost:8080", node.url)
    stored, found = [json.loads(run("bash", "-c", f"login=postgres:{PASSWORD}; {line} --silent --noproxy '*'"))
                     for line in re.findall(r"^curl .*/collections/.*", readme, re.M)]
    equal([(entry["etag"], entry["document"]["name"]) for entry in found["documents"]], [(stored["etag"], "Ada")])


def test_documents(node, client):
    documents = create(client, "notes") + "/documents"
    path = documents + "/" + urllib.parse.quote("a/b 'é?", safe="")
    client.get(path).expect(404, "P0002")
    client.patch(path, {}).expect(404)
    client.put(path, {"a": {"b": 1, "c": 2}, "d": [1], "big": 10 ** 30}).expect(201)
    equal(client.patch(path, {"a": {"b": None, "e": {"f": None}}, "d": {"g": [None]}}).expect(200).json["version"], 2)
    equal(client.get(path).json, {"a": {"c": 2, "e": {}}, "d": {"g": [None]}, "big": 10 ** 30})
    client.delete(path).expect(200)
    client.delete(path).expect(404)
    generated = client.post(documents, {"x": 1}).expect(201).json["id"]
    client.post(documents, {"_id": generated}).expect(409, "23505")
    client.post(documents, {"_id": 7}).expect(201)
    equal(client.get(f"{documents}/7").json, {})
    equal(client.get(documents, query={"filter": '{"x": 1}', "limit": 1}).json["documents"][0]["id"], generated)


def test_etags(node, client):
    path = create(client, "tagged") + "/documents/1"
    client.put(path, {}, headers={"If-Match": "*"}).expect(412)
    etags = [client.put(path, {"n": 0}, headers={"If-None-Match": "*"}).expect(201).headers["ETag"]]
    client.put(path, {}, headers={"If-None-Match": "*"}).expect(412)
    client.get(path, headers={"If-None-Match": f'"x", W/{etags[0]}'}).expect(304)
    for wrong in ["", '""', "W/" + etags[0]]:
        client.delete(path, headers={"If-Match": wrong}).expect(412)
    for change in ["UPDATE tagged SET version = 1",
                   "SET session_replication_role = replica; UPDATE tagged SET doc = '{}'",
                   """DELETE FROM tagged; INSERT INTO tagged VALUES ('1', '{"n": 0}')"""]:
        node.sql(change)
        for method in ["PUT", "PATCH", "DELETE"]:
            client.request(method, path, {}, headers={"If-Match": ", ".join(etags)}).expect(412, "P0004")
        etags.append(client.get(path).headers["ETag"])
    check_no_lost_updates([node] * 3, path)
    out_of_line = client.put(path, {str(key): "x" * 50 for key in range(3000)}).headers["ETag"]
    patched = client.patch(path, {"1": 2}, headers={"If-Match": out_of_line}).expect(200)
    equal(client.get(path).headers["ETag"], patched.headers["ETag"])


def check_no_lost_updates(nodes, path):
    def increment(node):
        client, done = node.client(), 0
        while done < 10:
            old = client.get(path).expect(200)
            new = client.put(path, {"n": old.json["n"] + 1}, headers={"If-Match": old.headers["ETag"]})
            assert new.status in (200, 412), new.body
            done += new.status == 200

    list(concurrent.futures.ThreadPoolExecutor().map(increment, nodes))
    equal(nodes[0].client().get(path).json, {"n": 10 * len(nodes)})


def test_batch(node, client):
    collection = create(client, "batched", [{"_id": "old"}])
    operations = [{"op": "insert", "id": "a", "document": {"x": 1}}, {"op": "patch", "id": "a", "document": {"y": 2}},
                  {"op": "delete", "id": "old"}]
    stale = {"op": "put", "id": "a", "document": {}, "if_match": "1-0"}
    failure = client.post(f"{collection}/batch", {"operations": [*operations, stale]}).expect(412).json
    assert failure["message"].startswith("operation 4:"), failure
    equal(find(client, collection), [{"_id": "old"}])
    results = client.post(f"{collection}/batch", {"operations": operations}).expect(200).json["results"]
    equal([result["version"] for result in results], [1, 2, 1])
    equal(find(client, collection), [{"_id": "a", "x": 1, "y": 2}])


def test_options(node, client):
    checked = create(client, "checked", schema={"properties": {"e": {"pattern": "^\\w'$"}}},
                     indexes=[{"keys": {"e": 1}, "unique": True, "name": "by e"}])
    client.post(f"{checked}/documents", {"e": "a'"}).expect(201)
    client.post(f"{checked}/documents", {"e": "a'"}).expect(409, "23505")
    client.post(f"{checked}/documents", {"e": "a"}).expect(400, "23514")
    client.post(f"{checked}/documents", {"e": [1]}).expect(400, "22023")
    statistics = client.get(checked).expect(200).json
    equal((statistics["documents"], [index["name"] for index in statistics["indexes"]]), (1, ["by e", "checked_pkey"]))
    client.delete(f"{checked}/indexes/by%20e").expect(204)
    client.post(f"{checked}/documents", {"e": [1]}).expect(201)
    client.post(f"{checked}/indexes", {"keys": {"e": 1}}).expect(400, "22023")
    client.delete(checked).expect(204)
    client.get(checked).expect(404, "42P01")

    times = ["2001-01-01T00:00:00Z", "2999-01-01", "2001-99-99", "yesterday", 20010101, None]
    create(client, "by_field", [{"it's": {"at": time}} for time in times],
           ttl={"seconds": 60, "field": "it's.at", "schedule": "@yearly"})
    create(client, "by_age", [{}], ttl={"seconds": 0, "schedule": "@yearly"})
    equal([node.value(f"SELECT aerolith.expire_rows('{name}')") for name in ("by_field", "by_age")], [1, 1])

    ledger = create(client, "journal", ledger="append_only")
    client.put(f"{ledger}/documents/1", {}).expect(201)
    client.put(f"{ledger}/documents/1", {}).expect(400, "42809")


def test_small_requests_cannot_expand_in_memory(node, client):
    collection = create(client, "expanding")
    for query in [{"filter": {"a." * 199 + "a": {"$all": [1] * 1000}}},
                  {"filter": {"$or": [{"a": {"$regex": "a"}}] * 201}}, {"projection": {"a" * 300000: 1}}]:
        equal(client.post(f"{collection}/query", query).json["code"], "54001")
    numbers = '{"a": [' + "1e131000," * 20 + "1]}"
    client.post(f"{collection}/documents", body=numbers).expect(400, "22003")
    client.get(f"{collection}/watch", query={"filter": numbers}).expect(400, "22003")
    node.client().post(f"{collection}/import", body='{"a": 1e131000}\n' * 20).expect(400, "22003")


def test_bad_input_changes_nothing(node, client):
    collection = create(client, "strict")
    node.sql("CREATE TABLE plain (id text); CREATE SCHEMA hidden; CREATE TABLE hidden.c (LIKE strict)")
    before = client.get(C).expect(200).json
    filters = [[], {"$where": "1"}, {"$or": []}, *({"a": condition} for condition in [
        {"$gt": 1, "b": 1}, {"$in": 1}, {"$size": 1.5}, {"$mod": [0, 0]}, {"$regex": "("}, {"$type": "date"},
        {"$not": 1}])]
    bad = {
        f"{collection}/query": [*({"filter": f} for f in filters), {"a": 1}, {"limit": -1}, {"limit": 10001},
                                {"after": "x"},
                                {"sort": {"a": 2}}, {"sort": {"a..b": 1}}, {"jsonpath": "$ $"}, {"jsonpath": " "},
                                {"projection": {"a": 1, "b": 0}}, {"projection": {"a": 1, "a.b": 1}}],
        f"{collection}/documents": [[], {"_id": None}, {"_id": ""}, {"a": "\0"}, {"a": "\ud800"}],
        f"{collection}/batch": [{}, {"operations": [{"op": "put", "id": "a", "document": {"_id": "b"}}]}],
        f"{C}/new/documents?create=true": [[]],
        C: [{}, {"name": "x" * 64}, {"name": "strict"}, {"name": "hidden.d"},
            *({"name": "new"} | options for options in [
            {"schema": {"type": 1}}, {"ledger": "x"}, {"ttl": {}}, {"indexes": [{"keys": {"a": 1}, "sparse": True}]},
            {"indexes": [{"keys": {"$**": 1}, "unique": True}]}])]}
    for path, bodies in bad.items():
        for body in [*map(json.dumps, bodies), "", b"\xff", '{"a":' * 10000]:
            response = client.post(path, body=body)
            assert response.status // 100 == 4 and len(response.json["code"]) == 5, (path, body, response.body)
    assert client.post(f"{collection}/documents", body='{"a": x}').expect(400, "22P02").json["position"]
    client.delete(collection, query={"filter": "{}"}).expect(400)
    client.delete(f"{collection}/documents").expect(405)
    for name in ["plain", "hidden.c"]:
        client.delete(f"{C}/{name}").expect(404)
    equal((client.get(C).json, find(client, collection)), (before, []))


def test_streams(node, client):
    collection = create(client, "streamed")
    documents = [{"_id": f"{number:04}", "text": "é" * 500} for number in range(1000)]
    data = "".join(json.dumps(document) + "\r\n" for document in documents).encode()
    failure = node.client().post(f"{collection}/import", body=data + b'{},"id"],[{}').expect(400, "22P02").json
    assert failure["message"].startswith("line 1001:"), failure
    equal(export(client, collection), [])
    chunks = (data[at:at + 9973] for at in range(0, len(data), 9973))
    equal(client.post(f"{collection}/import", body=chunks).expect(200).json, {"imported": 1000})
    equal(export(client, collection), documents)
    twice = '{"_id": {"$oid": "f0"}, "v": 1}\n\n{"_id": "f0", "v": 2}'
    client.post(f"{collection}/import", body=twice).expect(409)
    client.post(f"{collection}/import?replace=true", body=twice).expect(200)
    equal(export(client, collection, jsonpath="$.v > 0", projection={"_id": 0}), [{"v": 2}])


def test_privileges_and_row_security(node, client):
    collection = create(client, "guarded", [{"_id": "other", "owner": "bob"}], indexes=[{"keys": {"owner": 1}}])
    ann = node.create_user("ann")
    equal(ann.get(C).json, {"collections": []})
    ann.post(C, {"name": "mine"}).expect(403)
    for path in ["", "/documents", "/documents/other", "/export"]:
        ann.get(collection + path).expect(403, "42501")
    node.sql("GRANT ALL ON guarded TO ann; ALTER TABLE guarded ENABLE ROW LEVEL SECURITY",
             "CREATE POLICY own ON guarded USING (doc ->> 'owner' = current_user)")
    equal(ann.get(C).json, {"collections": [{"name": "guarded"}]})
    for method in ["GET", "PATCH", "DELETE"]:
        ann.request(method, f"{collection}/documents/other", {}).expect(404)
    ann.put(f"{collection}/documents/other", {"owner": "ann"}).expect(403)
    ann.post(f"{collection}/import", {"owner": "bob"}).expect(403)
    ann.post(f"{collection}/import", {"_id": "own", "owner": "ann"}).expect(200)
    ann.patch(f"{collection}/documents/own", {"owner": "ann"}).expect(200)
    ann.delete(collection).expect(403)
    ann.post(f"{collection}/explain", {}).expect(403)
    equal(find(ann, collection, filter={"owner": {"$gt": ""}}) + export(ann, collection),
          [{"_id": "own", "owner": "ann"}] * 2)
    equal(ann.get(collection).json["documents"], 1)


def test_generated_queries(node, client):
    generator = model.Generator(int(os.environ.get("AEROLITH_SEED", 1)))
    documents = generator.documents(100)
    multikey = [{"keys": {path: 1}, "multikey": True} for path in ["a", "a.b", "b.a", "a.0"]]
    collections = [create(client, f"generated{number}", documents, indexes=indexes) for number, indexes in enumerate(
        [[], [{"keys": {"$**": 1}}], [{"keys": {"n": 1}}, {"keys": {"m.x": -1, "n": 1}}, *multikey]])]
    node.sql("CREATE ROLE seeker SUPERUSER LOGIN PASSWORD 'secret'; ALTER ROLE seeker SET enable_seqscan = off")
    seeker = node.client("seeker")
    for _ in range(int(os.environ.get("AEROLITH_QUERIES", 300))):
        query = dict(filter=generator.filter(), sort=generator.sort(), projection=generator.projection())
        expected = model.find(documents, *query.values())
        for collection in collections:
            assert find(seeker, collection, limit=generator.randint(10, 99), **query) == expected, (collection, query)


def test_indexes_after_restore_rename_and_crash(node, client):
    documents = [{"_id": f"{n:04}", "n": n, "u": -n, "odd": n % 2, "tags": [n, "x"], "items": [{"sku": n}]}
                 for n in range(3000)]
    create(client, "dumped", documents, indexes=[{"keys": {"n": 1}}, {"keys": {"odd": 1, "n": -1}},
                                                 {"keys": {"odd": 1}},
        {"keys": {"u": 1}, "unique": True}, {"keys": {"tags": 1}, "multikey": True}, {"keys": {"$**": 1}}])
    etag = client.get(f"{C}/dumped/documents/0001").headers["ETag"]
    dump = run(PG_BIN / "pg_dump", "--clean", "-t", "dumped", node.conninfo)
    run(PG_BIN / "psql", "-X", "-vON_ERROR_STOP=1", node.conninfo, input=dump)
    node.sql("ALTER TABLE dumped RENAME TO restored", "ANALYZE restored")
    node.kill()
    node.start()
    client, collection = node.client(), f"{C}/restored"
    equal(client.patch(f"{collection}/documents/0001", {}, headers={"If-Match": etag}).expect(200).json["version"], 2)
    queries = [{"filter": conditions} for conditions in [
        {"n": 2000}, {"u": -2000}, {"n": {"$gt": 2000, "$lt": 2005}}, {"n": {"$gt": 2995}}, {"n": {"$in": [1, 2000]}},
        {"tags": 2000},
        {"items.sku": 2000}, {"items": {"$elemMatch": {"sku": 2000}}}, {"$or": [{"n": 2000}, {"tags": 2001}]},
        {"_id": {"$in": ["2000", 1]}}, {"_id": {"$gt": "2995"}}]]
    queries += [{"jsonpath": "$.items[*] ? (@.sku == 2000)"}, {"jsonpath": "$.n == 2000"}]
    for query in [{}, {"sort": {"n": -1}}, {"sort": {"u": 1}}, {"sort": {"odd": 1}}, {"sort": {"odd": -1}},
                  {"filter": {"odd": 1}},
                  {"filter": {"odd": 1}, "sort": {"n": -1}}, {"filter": {"n": {"$gt": 1}}, "sort": {"n": 1}}]:
        after = client.post(f"{collection}/query", query | {"limit": 1000}).json["next"]
        queries += [query | {"limit": 5}, query | {"limit": 5, "after": after}]
    for query in queries:
        check_uses_index(client, collection, query)


def test_cluster(node, client):
    cluster = ApiCluster()
    leader = cluster.leader()
    first, second = [node.client() for node in cluster.nodes if node is not leader]
    documents = [{"_id": str(n), "n": n} for n in range(9)]
    collection = create(first, "spread", documents, replicas=2, indexes=[{"keys": {"n": 1}}])
    equal(second.get(collection).expect(200).json["options"], {"replicas": "2"})
    for node in cluster.nodes:
        equal(find(node.client(), collection, filter={"n": {"$gt": 3}}, sort={"n": -1}, limit=2), documents[:3:-1])
    check_no_lost_updates(cluster.nodes, f"{collection}/documents/0")


server = ApiNode()
run_tests(server, server.client())
