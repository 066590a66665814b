"""Watches over WebSocket and NDJSON: events, rights, schema changes, slow clients, retention and failover."""

import json

from api import HANG_TIMEOUT, ApiCluster, ApiNode, basic, equal, run_tests, wait_until
from watching import JWT_OPTIONS, Watch, create_collection, member_token, watch_path


def insert(table, key, **document):
    return f"INSERT INTO {table} (id, doc) VALUES ('{key}', '{json.dumps(document)}')"


def configure(node, name, value):
    node.sql(f"ALTER SYSTEM SET {name} = '{value}'", "SELECT pg_reload_conf()")
    node.wait_for(f"SHOW {name}", value)


def test_denied_watch_records_nothing(node):
    node.sql("CREATE ROLE member", "CREATE TABLE closed (id text, doc jsonb, version bigint)",
             "CREATE VIEW derived AS TABLE closed")
    node.create_user("reader").get(watch_path("closed")).expect(403, "42501")
    node.client(None).get(watch_path("closed")).expect(401)
    node.client().get(watch_path("derived")).expect(400, "42809")
    node.client().get(watch_path("missing")).expect(404)
    node.client().get(watch_path("pg_catalog.pg_authid")).expect(404)
    node.client().get(watch_path("closed", filter='{"a": {"$unknown": 1}}')).expect(400)
    node.fails("22023", "SELECT * FROM closed TABLESAMPLE aerolith_changed_rows('guess')")
    node.fails("0A000", "CREATE VIEW v AS SELECT * FROM closed TABLESAMPLE aerolith_changed_rows('guess')")
    equal(node.value("SELECT count(*) FROM pg_replication_slots"), 0)


def test_filter_and_resume(node):
    create_collection(node, "orders")
    client = node.client("reader")
    everything, large = Watch(client, "orders"), Watch(client, "orders", filter='{"total": {"$gt": 10}}')
    node.sql("BEGIN", insert("orders", "never"), "ROLLBACK",
             "BEGIN", insert("orders", "a", total=5), insert("orders", 'b\t"', total=20), "COMMIT",
             """UPDATE orders SET doc = '{"total": 30}' WHERE id = 'a'""", "UPDATE orders SET id = 'c' WHERE id = 'a'",
             "UPDATE orders SET doc = '{}' WHERE id = 'c'", "TRUNCATE orders")
    equal(large.expect('insert b\t"', "insert a", "update c")["old_id"], "a")
    equal(large.expect("delete c")["document"], {"total": 30})
    large.expect("reset")
    token = everything.expect("insert a")["resume"]
    node.kill()
    node.start()
    Watch(client, "orders", resume=token).expect('insert b\t"', "update a", "update c", "update c", "reset")
    for forged in ("x", token[:31] + "0" + token[32:]):
        client.get(watch_path("orders", resume=forged)).expect(400, "22023")
    node.client().get(watch_path("orders", resume=token)).expect(400, "22023")


def test_ndjson_and_browser(node):
    create_collection(node, "news")
    client = node.client("reader")
    client.connection.request("GET", watch_path("news"), headers=client.headers)
    lines = map(json.loads, client.connection.getresponse())
    browser, stranger = (node.client(None).websocket(watch_path("news")) for _ in range(2))
    stranger.send({"authorization": basic("reader", "wrong")})
    equal((stranger.receive()["code"], stranger.receive(), stranger.close_code), ("28P01", None, 4401))
    browser.send({"authorization": basic("reader")})
    equal((browser.receive()["op"], next(lines)["op"]), ("progress", "progress"))
    streams = [(event for event in each if event["op"] != "progress") for each in (lines, iter(browser.receive, None))]
    node.sql(insert("news", "a", text="two\nlines"))
    equal([next(stream)["document"] for stream in streams], [{"text": "two\nlines"}] * 2)
    node.sql("DROP TABLE news")
    equal([[event["code"] for event in stream] for stream in streams], [["42P01"]] * 2)


def test_masks(node):
    create_collection(node, "cards")
    client = node.create_user("teller")
    everything, guess = Watch(client, "cards"), Watch(client, "cards", filter='{"pin": {"$ne": 1234}}')
    node.sql("CREATE POLICY pin ON cards USING (aerolith.mask(doc, doc - 'pin'))", insert("cards", "a", pin=1234, n=1))
    for watch in (everything, guess):
        equal(watch.expect("insert a")["document"], {"n": 1})


def test_current_rights(node):
    create_collection(node, "notes", private=True)
    ann, bob = (Watch(node.client(token=member_token(name)), "notes") for name in ("ann", "bob"))
    start = ann.resume
    node.sql(insert("notes", "a", owner="ann"), """UPDATE notes SET doc = '{"owner": "bob", "secret": 1}'""",
             "DELETE FROM notes", insert("notes", "b", owner="all"))
    equal(ann.expect("insert a", "delete a")["document"], {"owner": "ann"})
    ann.expect("insert b")
    bob.expect("insert a", "delete a", "insert b")
    node.sql("CREATE TABLE hidden AS VALUES ('a'), ('c')", "GRANT SELECT ON hidden TO member",
             "CREATE POLICY hide ON notes AS RESTRICTIVE USING (id NOT IN (TABLE hidden))",
             "GRANT SELECT (id, doc, version) ON notes TO member", "REVOKE SELECT ON notes FROM PUBLIC",
             insert("notes", "c", owner="all"), insert("notes", "d", owner="all"))
    ann.expect("insert d")
    Watch(node.client(token=member_token("ann")), "notes", resume=start).expect("insert b", "insert d")
    node.sql("REVOKE SELECT (doc) ON notes FROM member", insert("notes", "e", owner="all"))
    ann.expect("error 42501")


def test_uncommitted_versions(node):
    create_collection(node, "drafts", private=True)
    node.sql("ALTER TABLE drafts ADD size int GENERATED ALWAYS AS (length(id)) VIRTUAL, ADD large text",
             "CREATE FUNCTION redact() RETURNS trigger LANGUAGE plpgsql AS "
             "$$BEGIN UPDATE drafts SET doc = doc - 'card' WHERE id = NEW.id; RETURN NULL; END$$",
             "CREATE TRIGGER redact AFTER INSERT OR UPDATE ON drafts FOR EACH ROW WHEN (NEW.doc ? 'card') "
             "EXECUTE FUNCTION redact()")
    client = node.client(token=member_token("ann"))
    watch = Watch(client, "drafts")
    node.sql("BEGIN", insert("drafts", "hidden", owner="all"), "UPDATE drafts SET large = repeat('x', 300000)",
             "UPDATE drafts SET doc = '{}'", insert("drafts", "gone", owner="all"), "DELETE FROM drafts WHERE id = 'gone'",
             insert("drafts", "a", owner="all", card=1), insert("drafts", "b", owner="all", card=2), "COMMIT",
             insert("drafts", "a", owner="all", card=3, n=1) + " ON CONFLICT (id) DO UPDATE SET doc = excluded.doc",
             "BEGIN", *(f"UPDATE drafts SET id = '{new}' WHERE id = '{old}'" for old, new in ("at", "ba", "tb")), "COMMIT",
             "BEGIN", insert("drafts", "c", owner="all"), "ALTER TABLE drafts ADD n int DEFAULT 1", "DELETE FROM drafts", "COMMIT",
             insert("drafts", "d", owner="all"), "BEGIN", insert("drafts", "e", owner="all"), "TRUNCATE drafts", "COMMIT")
    equal(watch.expect("insert a")["document"], {"owner": "all"})
    node.kill()
    node.start()
    watch = Watch(client, "drafts", resume=watch.resume)
    equal(watch.expect("insert b", "update a")["document"], {"owner": "all", "n": 1})
    watch.expect("delete a", "update a", "insert b", "reset", "insert d", "reset")
    node.sql("INSERT INTO drafts (id, doc, large) VALUES ('huge', '{}', repeat('x', 9000000))", insert("drafts", "f", owner="all"))
    watch.expect("reset", "insert f")


def test_slow_queries(node):
    create_collection(node, "shared", private=True)
    node.sql("""CREATE FUNCTION gate(id text) RETURNS boolean LANGUAGE plpgsql AS $$BEGIN
                  IF current_setting('request.jwt.claims') LIKE '%slow%' THEN PERFORM pg_advisory_xact_lock_shared(1); END IF;
                  RETURN true; END$$""", "CREATE POLICY gate ON shared AS RESTRICTIVE USING (gate(id))")
    holder = node.connect()
    slow = [Watch(node.client(token=member_token(f"slow{n}")), "shared") for n in range(4)]
    waiting = "SELECT count(*) FROM pg_locks WHERE NOT granted"
    holder.cursor().execute("SELECT pg_advisory_lock(1)")
    node.sql(insert("shared", "a", owner="all"))
    node.wait_for(waiting, 4)
    fast = Watch(node.client(token=member_token("ann")), "shared")
    node.sql(insert("shared", "b", owner="all"))
    fast.expect("insert b")
    for watch in slow[1:]:
        watch.socket.close()
    node.wait_for(waiting, 1)
    holder.close()
    slow[0].expect("insert a", "insert b")


def test_revoked_credentials(node):
    old = Watch(node.create_user("leaver"), "orders")
    token = Watch(node.client(token=node.value("SELECT aerolith.create_api_token('leaver', 't')")), "orders")
    node.sql("ALTER ROLE leaver PASSWORD 'new'", "SELECT aerolith.revoke_api_token('leaver', 't')")
    new = Watch(node.client("leaver", "new"), "orders")
    node.sql(insert("orders", "after"))
    old.expect("error 28000")
    token.expect("error 28000")
    new.expect("insert after")


def test_schema_changes(node):
    node.sql("CREATE TABLE parts (id text, doc jsonb, version bigint, size int) PARTITION BY LIST (id)",
             "CREATE TABLE rest (size int, version bigint, gone int, doc jsonb, id text)", "ALTER TABLE rest DROP gone",
             "ALTER TABLE parts ATTACH PARTITION rest DEFAULT")
    watch = Watch(node.client(), "parts")
    start = watch.resume
    node.sql(insert("parts", "a", n=1), "ALTER TABLE parts ADD extra int", insert("rest", "b"))
    watch.expect("insert a", "insert b")
    equal(Watch(node.client(), "parts", resume=start).expect("insert a")["document"], {"n": 1})
    for action in ("ALTER size TYPE text", "DETACH PARTITION rest"):
        node.sql(f"ALTER TABLE parts {action}")
        watch.expect("reset")
    node.sql("ALTER TABLE parts RENAME TO pieces")
    Watch(node.client(), "pieces", resume=start).expect("reset")


def test_slow_client(node):
    create_collection(node, "bulk")
    slow, fast = Watch(node.client(), "bulk"), Watch(node.client(), "bulk")
    node.sql("""INSERT INTO bulk (id, doc) SELECT n, jsonb_build_object('text', repeat('x', 50000))
                FROM generate_series(1, 900) n""")  # more than the cache and the socket buffers hold
    for watch in (fast, slow):
        watch.expect(*(f"insert {n}" for n in range(1, 901)))


def test_invalidated_slot(node):
    watch = Watch(node.client(), "bulk")
    setting = node.value("SHOW max_slot_wal_keep_size")
    node.sql("DELETE FROM bulk WHERE length(id) < 3")
    configure(node, "max_slot_wal_keep_size", "1MB")
    wait_until(lambda: node.client().websocket(watch_path("bulk", resume=watch.resume)).status == 410)
    configure(node, "max_slot_wal_keep_size", setting)
    watch = Watch(node.client(), "bulk")
    node.sql(insert("bulk", "new"))
    watch.expect("insert new")


def test_limits_and_retention(node):
    client = node.create_user("limited")
    configure(node, "aerolith.watch_limit", "1")
    watch = Watch(client, "orders")
    client.get(watch_path("orders")).expect(429, "53400")
    watch.socket.close()
    wait_until(lambda: client.websocket(watch_path("orders")).status == 101)
    configure(node, "aerolith.watch_limit", "100")
    configure(node, "aerolith.watch_retention", "1s")
    wait_until(lambda: client.websocket(watch_path("orders", resume=watch.resume)).status == 410)
    client.get(watch_path("orders", resume=watch.resume)).expect(410, "72000")
    configure(node, "aerolith.watch_retention", "10min")


def test_shutdown(node):
    watch = Watch(node.client(), "orders")
    node.stop()
    assert node.log.read_text().rstrip().endswith("stopped")
    watch.socket.close()


def test_failover(_):
    cluster = ApiCluster()
    leader = cluster.leader()
    follower, other = (node for node in cluster.nodes if node is not leader)
    create_collection(follower, "orders")
    staying, moving = Watch(follower.client(), "orders"), Watch(leader.client(), "orders")
    cluster.sql("BEGIN", insert("orders", "a"), insert("orders", "b"), "COMMIT")
    moving.expect("insert a")
    leader.kill()
    other.wait_for(insert("orders", "c") + " ON CONFLICT DO NOTHING", None)
    Watch(other.client(), "orders", resume=moving.resume).expect("insert b", "insert c")
    staying.expect("insert a", "insert b", "insert c")


run_tests(ApiNode("--api-timeout", HANG_TIMEOUT, *JWT_OPTIONS))
