#!/usr/bin/env bash
# Measures collections over HTTP beside a prepared statement and MongoDB. See collections_api.py.
#   [MONGOD=path] bench/api.sh BINARY [--short] [--check-model]
here=$(dirname "$0")
PYTHONPATH=$here/../tests/api:$here/../tests/replication exec /usr/bin/python3 -uB "$here/collections_api.py" "$@"
