#!/usr/bin/env bash
# Measures logical replication beside PostgreSQL 15. See replication.py.
#   bench/replication.sh BINARY [BASELINE_BINARY] [--short]
here=$(dirname "$0")
PYTHONPATH=$here/../tests/replication exec /usr/bin/python3 -uB "$here/replication.py" "$@"
