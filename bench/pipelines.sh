#!/usr/bin/env bash
# Compares aggregation pipelines with MongoDB's, by CPU time or by their results. See pipelines.py.
#   [MONGOD=path] bench/pipelines.sh BINARY [--documents N] [--nodes N] [--all] [--compare N | --record]
here=$(dirname "$0")
PYTHONPATH=$here/../tests/api:$here/../tests/replication exec /usr/bin/python3 -uB "$here/pipelines.py" "$@"
