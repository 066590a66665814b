#!/bin/bash
# latency.sh <build folder>: runs the tests that measure latencies, one at a time, and enforces their bounds.
# Needs an idle machine. See "Time" in tests/harness/README.md.
set -uo pipefail
"${AEROLITH_TEST_BINARY:-$1/aerolith}" version || exit
export AEROLITH_LATENCY_BENCHMARK=1 AEROLITH_FULL_LOAD=1 AEROLITH_DEBUG_ASSERTS=0
ctest --test-dir "$1" -j 1 --timeout 1200 --verbose --no-tests=error \
    -R '^(unit.*|limits|cluster\.(distributed|follower_reads|history|large|rolling))$' \
    | grep -E 'latency|of a core|FAILED|Test +#|tests passed'
