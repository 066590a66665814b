"""Tests `aerolith doc` and its client-side encryption."""

import base64
import gzip
import json
import os
import subprocess

from api import BINARY, HANG_TIMEOUT, PASSWORD, WORK, ApiNode, equal, free_port, run, run_tests, spawn


def doc(*arguments, **options):
    """Runs a subcommand, and returns its lines of JSON."""
    return [json.loads(line) for line in run(BINARY, "doc", *arguments, **options).splitlines()]


def fails(message, *arguments, status=1, **options):
    output = run(BINARY, "doc", *arguments, status=status, **options)
    assert message in output, output


def keygen(name):
    return WORK / name, run(BINARY, "doc", "keygen", WORK / name).strip()


def test_documents(node):
    doc("create", "people", '{"indexes": [{"keys": {"born": 1}}]}')
    [stored] = doc("put", "people", "../é", '{"born": 1815}')
    doc("put", "people", "grace", input='{"born": 1906, "note": "\\u001b[2J"}')
    equal(run(BINARY, "doc", "get", "people", "../é", "--etag").strip(), stored["etag"])
    doc("put", "people", "../é", '{"tags": [1]}', "--merge", "--if-match", stored["etag"])
    fails("P0004", "delete", "people", "../é", "--if-match", stored["etag"])
    fails("must not be empty", "delete", "people", "../é", "--if-match", "", status=2)
    fails("already exists", "put", "people", "grace", "{}", "--if-absent")
    equal(doc("query", "people", '{"tags": 1}', "--projection", '{"born": 1}'), [{"_id": "../é", "born": 1815}])
    equal(run(BINARY, "doc", "query", "people", "--sort", '{"born": -1}', "--format", "table").splitlines(),
          ["_id    born  note       tags", "-----  ----  ---------  ----", "grace  1906  \\u001b[2J",
           "../é   1815             [1]"])
    doc("delete", "people", "grace", "--url", f"http://127.0.0.1:{free_port()},{node.url}")
    fails("does not exist", "get", "people", "grace")
    fails("request to", "list", "--url", f"http://127.0.0.1:{free_port()}")  # Options override the environment.
    fails("28P01", "list", "--user", "nobody")
    fails("28P01", "list", env=os.environ | {"AEROLITH_PASSWORD": "wrong"})


def test_import_and_export(node):
    doc("create", "bulk")
    documents = [{"_id": f"{n:04}", "text": "x" * 100} for n in range(1500)]
    file = WORK / "bulk.ndjson"
    file.write_text("".join(json.dumps(document) + "\n" for document in documents))
    fails("line 1:", "import", "bulk", input="{\n" + file.read_text())
    assert "#] 100%  1500 documents" in run(BINARY, "doc", "import", "bulk", file, "--progress")
    fails("23505", "import", "bulk", file)
    equal(doc("import", "bulk", "--replace", input=file.read_text()), [{"imported": 1500}])
    equal(doc("export", "bulk"), documents)
    equal(doc("query", "bulk", "--limit", 1200), documents[:1200])
    assert "#] 100%" in run("sh", "-c", '"$0" doc export bulk --progress >/dev/null', BINARY)
    assert "could not write" in run("sh", "-c", '"$0" doc export bulk >/dev/full', BINARY, status=1)


def test_import_of_a_dump(node):
    dump = base64.b64decode(  # written by mongodump
        "fwAAAAdfaWQAASNFZ4mrze8BI0VnBG4AQAAAABAwAAEAAAASMQAAAAAAAAEAAAEyAAAAAAAAAABAEzMADwAAAAAAAAAAAAAA"
        "AABEMAE0AAAAAAAAAPB/AAlhdABXjWvGdgEAAANvAA0AAAAKw6kACHQAAQAFYgACAAAAAAECAC8AAAAFX2lkABAAAAAEAAAA"
        "AAAAAAAAAAAAAAAA/wdvZgABI0VniavN7wEjRWcA")
    oid, uuid = "0123456789abcdef01234567", "00000000-0000-0000-0000-0000000000ff"
    documents = [{"_id": uuid, "of": oid},
                 {"_id": oid, "n": [1, 2 ** 40, 2.0, 1500, {"$numberDouble": "Infinity"}], "o": {"é": None, "t": True},
                  "at": "2021-01-03T04:05:06.007Z", "b": {"$binary": {"base64": "AQI=", "subType": "00"}}}]
    doc("create", "dumped")
    for message, name, data in [("document 2: the file is truncated", "a.bson", dump[:-1]),
                                ("document 1: it is corrupt", "a.bson", dump.replace(b"\x09at", b"\x77at")),
                                ("unexpected end of file", "a.bson.gz", gzip.compress(dump)[:-9]),
                                ("--archive", "a.bson", b"\x6d\xe2\x99\x81")]:
        (WORK / name).write_bytes(data)
        fails(message, "import", "dumped", WORK / name)
    equal(doc("export", "dumped"), [])
    for name, data, *options in [("a.bson", dump), ("a.bson.gz", gzip.compress(dump)), ("a", dump, "--bson")]:
        (WORK / name).write_bytes(data)
        equal(doc("import", "dumped", WORK / name, "--replace", *options), [{"imported": 2}])
        equal(doc("export", "dumped"), documents)
    pipeline = [{"$lookup": {"from": "dumped", "localField": "of", "foreignField": "_id", "as": "of"}},
                {"$unwind": "$of"}, {"$project": {"year": {"$year": "$of.at"}}}]
    equal(doc("aggregate", "dumped", json.dumps(pipeline)), [{"_id": uuid, "year": 2021}])
    fails('"$out" is not supported', "aggregate", "dumped", '[{"$out": "x"}]')


def test_import_of_an_array(node):
    documents = [{"_id": "a", "text": 'x\\"],{\\', "list": [[1, 2], {}]}, {"_id": "b"}]
    text = json.dumps(documents, indent=2)
    fails("does not exist", "import", "array", input=text)
    for malformed in text[:-1], text + "[]", '[{"_id": "c"},]':
        fails("could not read the JSON array", "import", "array", "--create", input=malformed)
    equal(doc("import", "array", input=" [ ] "), [{"imported": 0}])
    equal(doc("import", "array", "--create", input="\n" + text), [{"imported": 2}])
    equal(doc("export", "array"), documents)
    fails("line 3:", "import", "array", input="\n\n{\n")


def test_encryption(node):
    (ann, ann_public), (bob, bob_public), (new, new_public) = map(keygen, ["ann", "bob", "new"])
    fails("File exists", "keygen", ann)
    equal(run(BINARY, "doc", "public-key", ann).strip(), ann_public)
    doc("create", "vault")
    secret = {"name": "public", "ssn": "top secret", "cards": [{"pin": ["top secret"]}, {"pin": None}]}
    seal = ["--key", ann, "--encrypt", "ssn,cards.pin"]
    doc("put", "vault", *seal, "--encrypt", "cards", "1", json.dumps(secret))
    lines = f'{json.dumps(secret | {"_id": 2})}\n{json.dumps(secret)}\n{{}}'
    fails("has no field", "import", "vault", *seal, input=f"{json.dumps(secret)}\n" * 200 + "{}")
    doc("import", "vault", *seal, "--allow-missing", input=lines)

    def readable(key):
        equal(node.sql("SELECT count(*), bool_or(doc::text LIKE '%top secret%') FROM vault"), [(4, False)])
        return sum(found == secret | {"_id": found["_id"]} for found in doc("export", "vault", "--key", key))

    equal(doc("get", "vault", "2", "--key", ann), [secret])
    equal([readable(ann), readable(bob)], [3, 0])
    equal(doc("share", "vault", "--key", ann, "--with", bob_public), [{"resealed": 3, "skipped": 1}])
    doc("rekey", "vault", "--key", ann, "--new-key", new)
    equal([readable(ann), readable(bob), readable(new)], [0, 3, 3])
    doc("rekey", "vault", '{"_id": "1"}', "--key", new, "--revoke", bob_public)
    equal([readable(bob), readable(new)], [2, 3])
    fails("your own key", "rekey", "vault", "--key", new, "--revoke", new_public)

    # The server moves a value, cuts it short, or adds a recipient.
    [original], [other] = doc("get", "vault", "1"), doc("get", "vault", "2")
    ssn = original["ssn"]
    for forged in [{"ssn": other["ssn"]}, {"name": ssn}, {"ssn": ssn | {"data": ssn["data"][:8]}},
                   {"ssn": ssn | {"keys": ssn["keys"] | {bob_public: ""}}}]:
        doc("put", "vault", "1", json.dumps(forged))
        fails("could not decrypt", "rekey", "vault", "--key", new)
    fails("1 of the documents could not", "rekey", "vault", "--key", new, "--revoke", bob_public)
    equal(doc("get", "vault", "2", "--key", bob), doc("get", "vault", "2"))

    deep = '{"ssn":' + "[" * 300 + "]" * 300 + "}"
    doc("put", "vault", "deep", deep, "--key", ann, "--encrypt", "ssn")
    equal(doc("get", "vault", "deep", "--key", ann), [json.loads(deep)])
    ann.chmod(0o644)
    fails("group or world access", "query", "vault", "--key", ann)


def test_tls_and_tokens(_):
    run(BINARY, "cert", "--out", WORK)
    node = ApiNode("--certificate", WORK / "server.crt", "--key", WORK / "server.key")
    node.sql("CREATE USER app; GRANT CREATE ON SCHEMA public TO app")
    env = os.environ | {"AEROLITH_URL": f"https://localhost:{node.api_port}",
                        "AEROLITH_TOKEN": node.value("SELECT aerolith.create_api_token('app', 'shell')")}
    fails("certificate", "list", env=env)
    env["AEROLITH_CA_FILE"] = str(WORK / "server.crt")
    fails("must begin with", "list", "--url", f"localhost:{node.api_port}", env=env)
    doc("create", "owned", env=env)
    equal(node.value("SELECT tableowner FROM pg_tables WHERE tablename = 'owned'"), "app")
    doc("import", "owned", input='{"_id": "a"}', env=env)
    equal(doc("export", "owned", env=env), [{"_id": "a"}])
    node.sql("SELECT aerolith.revoke_api_token('app', 'shell')")
    fails("SQLSTATE 28", "list", env=env)
    node.kill()


def test_completion(node):
    def complete(*words):
        script = 'source <("$0" completion); COMP_WORDS=("$0" "$@") COMP_CWORD=$#; _aerolith; echo "${COMPREPLY[@]}"'
        return run("bash", "-c", script, BINARY, *words).strip()

    doc("create", "z$(id)")
    equal(complete("doc", "qu"), "query")
    equal(complete("doc", "put", "people", "--if"), "--if-match --if-absent")
    equal(complete("doc", "get", "z"), r"z\$\(id\)")


def test_watch_resumes_after_a_crash(node):
    key, _ = keygen("watcher")
    doc("create", "events")
    watch = spawn(BINARY, "doc", "watch", "events", '{"loud": true}', "--key", key, "--limit", 2,
                  stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    equal(watch.stderr.readline(), "watching\n")
    for number in range(2):
        doc("put", "events", "quiet", "{}")
        doc("put", "events", number, '{"loud": true, "pin": 7}', "--key", key, "--encrypt", "pin")
        event = json.loads(watch.stdout.readline())
        equal((event["op"], event["id"], event["document"]["pin"]), ("insert", str(number), 7))
        if number == 0:
            node.kill()
            node.start()
    equal(watch.wait(HANG_TIMEOUT), 0)


server = ApiNode()
os.environ |= {"AEROLITH_URL": server.url, "AEROLITH_USER": "postgres", "AEROLITH_PASSWORD": PASSWORD,
               "AEROLITH_TOKEN": "", "no_proxy": "*"}
run_tests(server)
