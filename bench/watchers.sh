#!/usr/bin/env bash
# Measures the memory and the fan-out of WebSocket watchers, and checks their events across a failover. See watchers.py.
#   [WATCHERS=5000] bench/watchers.sh BINARY [--short]
here=$(dirname "$0")
ulimit -n "$(ulimit -Hn)"
PYTHONPATH=$here/../tests/api exec /usr/bin/python3 -uB "$here/watchers.py" "$@"
