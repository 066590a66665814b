#!/bin/bash
# $trunc changes numbers that have no digit to cut off: 0.3 to one place is 0.2. It cuts the binary value of a double,
# 0.29999999999999998..., and not the decimal that was stored. Also, $group turns a missing field into null if _id is an
# object with one member, but omits it if there are two.
# Seen with conda-forge's mongodb 8.3.7 (needs micromamba, or MONGO_BIN with mongod and a python that has pymongo):
#   [0.2, 8.6, 0.28]
#   {'x': None} {}
set -euo pipefail
work=$(mktemp -d)
trap '"$bin/mongod" --dbpath "$work" --shutdown >/dev/null 2>&1 || true; rm -rf "$work"' EXIT
bin=${MONGO_BIN:-$work/env/bin}
[ -n "${MONGO_BIN:-}" ] || micromamba create -qy -p "$work/env" -c conda-forge mongodb=8.3.7 pymongo >/dev/null
port=$("$bin/python" -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
"$bin/mongod" --dbpath "$work" --port "$port" --nounixsocket --fork --logpath "$work/log" >/dev/null
"$bin/python" - "$port" <<'TEXT' | tee "$work/seen"
import sys, pymongo
c = pymongo.MongoClient("127.0.0.1", int(sys.argv[1])).test.c
c.insert_one({"a": 0.3, "b": 8.7, "c": 0.29})
print(c.aggregate([{"$project": {"r": [{"$trunc": ["$a", 1]}, {"$trunc": ["$b", 1]}, {"$trunc": ["$c", 2]}]}}]).next()["r"])
print(*(c.aggregate([{"$group": {"_id": key}}]).next()["_id"] for key in [{"x": "$no"}, {"x": "$no", "y": "$no"}]))
TEXT
diff - "$work/seen" <<'SEEN'
[0.2, 8.6, 0.28]
{'x': None} {}
SEEN
