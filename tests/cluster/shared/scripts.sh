#!/bin/bash
# scripts.sh <sql_runner> <source folder>: the scripts and SQL files that kill no node, one after another on the cluster of
# with_server.
set -euo pipefail
tests=$2/tests
"$1" --server "$AEROLITH_TEST_NODES" "$tests/sql/aerolith/replicas.slt" "$tests/sql/aerolith/vector_placement.slt"
"$tests/examples/manual_test.sh" "$2" cluster
"$tests/dump/sharding.sh"
