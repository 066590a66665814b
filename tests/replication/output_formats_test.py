"""Runs the same changes on PostgreSQL and AerolithDB, and compares the output of every plugin."""

import json
import re

import psycopg2

from servers import PG_BIN, Node, Postgres, equal, run, run_tests

SCHEMA = """
CREATE SCHEMA "Odd s";
CREATE SCHEMA other;
CREATE TYPE "Mood" AS ENUM ('sad', 'ok');
CREATE TYPE other.pair AS (a int, b text);
CREATE DOMAIN flag AS boolean;
CREATE DOMAIN code AS varchar(5);
CREATE TABLE kinds (id int PRIMARY KEY, gone int, n numeric(6, 2) NOT NULL DEFAULT 1.5, f float8, t text DEFAULT 'x',
  c char(3), u bpchar, b bytea, ok boolean, bits bit(3), at timestamptz, j jsonb, list int[], m "Mood", ms "Mood"[],
  p other.pair, d flag, e code, ch "char", acl aclitem,
  twice int GENERATED ALWAYS AS (id * 2) STORED);
ALTER TABLE kinds DROP gone;
CREATE TABLE "Odd s"."Full.t" ("select" int, v text);
ALTER TABLE "Odd s"."Full.t" REPLICA IDENTITY FULL;
CREATE TABLE keyless (a int);
CREATE UNLOGGED TABLE scratch (a int);
CREATE TABLE indexed (id serial, k numeric NOT NULL UNIQUE, v text);
ALTER TABLE indexed REPLICA IDENTITY USING INDEX indexed_k_key;
CREATE TABLE root (id int PRIMARY KEY, v text) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF root FOR VALUES FROM (0) TO (10);
CREATE TABLE high (v text, id int NOT NULL);
ALTER TABLE root ATTACH PARTITION high FOR VALUES FROM (10) TO (20);
CREATE PUBLICATION plain FOR TABLE kinds, indexed, root, TABLES IN SCHEMA "Odd s";
CREATE PUBLICATION inserts FOR ALL TABLES WITH (publish = 'insert');
CREATE PUBLICATION "Some" FOR TABLE kinds (id, t) WHERE (id > 1 AND id NOT IN (7, 8)), root WHERE (id % 2 = 1),
  "Odd s"."Full.t" WHERE (v LIKE 'a%') WITH (publish_via_partition_root);
CREATE PUBLICATION more FOR TABLE kinds (id, t) WHERE (id = 1), low WITH (publish = 'insert');
"""

# The non-transactional message is first: after a transaction with several changes, wal2json 2.5 adds a stray comma.
CHANGES = r"""
SELECT pg_logical_emit_message(false, 'two', 'alone')
INSERT INTO kinds VALUES (1, 2, 'NaN', E'it''s "ü"\n', 'a', 'b', '\x00ff', true, '101', '2020-01-02 03:04+05', '{"a": 1}', '{1,NULL}', 'ok', '{sad}', (1, 'x y'), true, 'ab', 'c', '=r/postgres')
INSERT INTO kinds (id, f) VALUES (2, 1e100), (3, '-Infinity')
UPDATE kinds SET ok = false WHERE id = 2; UPDATE kinds SET id = 4 WHERE id = 1; UPDATE kinds SET id = 7 WHERE id = 3
BEGIN; DELETE FROM kinds WHERE id = 2; SAVEPOINT s; DELETE FROM kinds; ROLLBACK TO s; COMMIT
INSERT INTO "Odd s"."Full.t" VALUES (1, NULL); UPDATE "Odd s"."Full.t" SET v = 'ab'; DELETE FROM "Odd s"."Full.t"
INSERT INTO keyless VALUES (1); UPDATE keyless SET a = 2; DELETE FROM keyless; INSERT INTO scratch VALUES (1)
INSERT INTO indexed (k) VALUES (1.0); UPDATE indexed SET v = 'v'; UPDATE indexed SET k = 1.00; DELETE FROM indexed
INSERT INTO root VALUES (1, 'a'), (2, 'b'), (11, 'c'); UPDATE root SET id = 13 WHERE id = 1
INSERT INTO keyless VALUES (3); SELECT pg_logical_emit_message(true, 'one', 'in "it"')
ALTER TABLE indexed ADD w int DEFAULT 5
INSERT INTO indexed (k) VALUES (2); ALTER TABLE indexed RENAME v TO x; INSERT INTO indexed (k) VALUES (3)
ALTER TABLE root ALTER v SET NOT NULL; INSERT INTO root VALUES (3, 'd'), (4, 'e'); ALTER TABLE root RENAME id TO key
TRUNCATE low
TRUNCATE scratch, indexed, root RESTART IDENTITY CASCADE
ALTER PUBLICATION plain DROP TABLE indexed
INSERT INTO indexed (k) VALUES (4)
ALTER PUBLICATION plain ADD TABLE indexed; INSERT INTO indexed (k) VALUES (5); ALTER PUBLICATION plain DROP TABLE indexed; INSERT INTO indexed (k) VALUES (6)
ALTER PUBLICATION plain SET (publish = 'insert'); DELETE FROM kinds; ALTER PUBLICATION plain SET (publish = 'insert, delete, update, truncate')
BEGIN; SAVEPOINT s; DROP PUBLICATION plain; ROLLBACK TO s; TRUNCATE keyless; INSERT INTO root VALUES (5, 'f'), (6, 'g'); ALTER PUBLICATION plain DROP TABLE root; COMMIT
TRUNCATE keyless; INSERT INTO root VALUES (15, 'h'), (16, 'i'); ALTER TABLE root DETACH PARTITION high; INSERT INTO high VALUES ('alone', 17)
TRUNCATE keyless; INSERT INTO "Odd s"."Full.t" VALUES (2, 'a'), (3, 'b'); ALTER TABLE "Odd s"."Full.t" DROP v CASCADE
ALTER TYPE "Mood" RENAME VALUE 'ok' TO 'fine'; INSERT INTO kinds (id, m, ms) VALUES (9, 'fine', '{fine}'); ALTER TYPE "Mood" RENAME VALUE 'fine' TO 'good'
ALTER TYPE "Mood" RENAME VALUE 'sad' TO 'ok'
TRUNCATE keyless; INSERT INTO indexed (k) VALUES (7); DROP TABLE indexed
DROP TABLE kinds; DROP TYPE "Mood"; DROP SCHEMA "Odd s" CASCADE
"""


def peek(server, plugin, options, *settings):
    """Returns the messages of the plugin's slot as bytes, or the error. `options` are words such as name=value."""
    pairs = [(word + "=on").split("=")[:2] for word in re.split(r"(?<!\\) ", options) if word]
    arguments = "".join(f", '{name}', '{value}'" for name, value in pairs)
    try:
        query = f"SELECT data FROM pg_logical_slot_peek_binary_changes('{plugin}', NULL, NULL{arguments})"
        return [bytes(data) for data, in server.sql(*settings, query)]
    except psycopg2.Error as error:
        return [f"! {error.pgcode} {error.diag.message_primary}".encode()]


def portable_text(messages, _):
    """Hides positions, times, transaction IDs and the OIDs of user-defined types."""
    varying = rb'[0-9A-F]+/[0-9A-F]+|(at |"timestamp": ?")\d{4}-[-\d :.]+|("xid": ?|BEGIN |COMMIT )\d+|\b\d{5,}\b'
    return [re.sub(varying, b"?", message) for message in messages]


def portable_pgoutput(messages, server):
    """Also omits repeated definitions, which a server may send at any time."""
    result = []
    for message in messages:
        if message[:1] in b"BC":
            message = message[:1] + bytes(len(message))
        elif message[:1] == b"M":
            message = message[:2] + message[10:]
        for oid, name in server.names:
            message = message.replace(oid.to_bytes(4, "big"), name.encode())
        if message[:1] not in b"RY" or message not in result:
            result.append(message)
    return result


def compare(servers, plugin, options, *settings):
    portable = portable_pgoutput if plugin == "pgoutput" else portable_text
    actual, expected = (portable(peek(server, plugin, options, *settings), server) + ["end"] for server in servers)
    for ours, theirs in zip(actual, expected):
        equal((options, ours), (options, theirs))


def test_test_decoding(*servers):
    for options in ["", "include-xids=0 skip-empty-xacts", "include-timestamp only-local", "what", "include-xids=2"]:
        compare(servers, "test_decoding", options)
    compare(servers, "test_decoding", "", "SET timezone = 'Asia/Tokyo'; SET datestyle = German; SET search_path = ''")


def test_wal2json(*servers):
    everything = " ".join("include-" + name for name in
                          "xids timestamp origin lsn type-oids column-positions not-null default pk".split())
    for options in ["", everything, everything + " pretty-print", "write-in-chunks", "write-in-chunks pretty-print",
                    "include-domain-data-type include-type-oids", "include-typmod=0 include-schemas=0",
                    "include-types=0 include-pk include-not-null include-transaction=0", "actions=delete,truncate",
                    r"add-tables=*.low,Odd\ s.Full\.t add-msg-prefixes=two", "filter-tables=public.* filter-msg-prefixes=two",
                    "add-tables=low", "add-tables=a.b,", "actions=merge", "format-version=3", "what"]:
        for version in (1, 2):
            compare(servers, "wal2json", f"format-version={version} {options}")


def test_pgoutput(*servers):
    for options in ["plain", "plain binary messages", "INSERTS", '"Some"', 'more,"Some"', "plain,inserts", "plain,more",
                    "missing", "a,", "plain streaming", "plain binary=2", "plain binary binary"]:
        compare(servers, "pgoutput", "proto_version=1 publication_names=" + options)
    compare(servers, "pgoutput", "proto_version=2 publication_names=plain streaming", "SET client_encoding = LATIN1")
    compare(servers, "pgoutput", "")


def test_output_after_restart(node, postgres):
    node.kill()
    node.start()
    compare((node, postgres), "test_decoding", "")


def test_json_is_valid_where_wal2json_is_not(node, _):
    """See findings/wal2json-writes-invalid-json.sh."""
    node.sql("SELECT pg_replication_slot_advance('wal2json', pg_current_wal_lsn())",
             """CREATE SCHEMA "Shop"; CREATE TYPE "Shop".size AS ENUM ('s'); CREATE TABLE shirt (size "Shop".size);
                INSERT INTO shirt VALUES ('s'), ('s')""", "SELECT pg_logical_emit_message(false, 'p', 'alone')")
    rows, message = (json.loads(each)["change"][0] for each in peek(node, "wal2json", ""))
    equal((rows["columntypes"], message["content"]), (['"Shop".size'], "alone"))
    equal(json.loads(peek(node, "wal2json", "format-version=2")[1])["columns"][0]["type"], '"Shop".size')


def prepared(server):
    server.sql(SCHEMA)
    server.names = server.sql("SELECT oid, relname FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p') UNION ALL "
                              "SELECT oid, typname FROM pg_type WHERE oid >= 16384")
    for plugin in ("test_decoding", "wal2json", "pgoutput"):
        server.sql(f"SELECT pg_create_logical_replication_slot('{plugin}', '{plugin}')")
    server.sql(*CHANGES.strip().splitlines())
    return server


def postgres_with_plugins():
    """Since 15.19 a setting lists the permitted output plugins. Earlier releases do not start if it is set."""
    has_setting = "output_plugin_libraries" in run(PG_BIN / "postgres", "--describe-config")
    return Postgres(output_plugin_libraries="pgoutput,test_decoding,wal2json") if has_setting else Postgres()


run_tests(prepared(Node()), prepared(postgres_with_plugins()))
