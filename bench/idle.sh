#!/usr/bin/env bash
# Measures the traffic of idle clusters, by default of three, six and nine nodes. See idle.py.
#   bench/idle.sh BINARY [NODES ...]
exec /usr/bin/python3 -B "$(dirname "$0")/idle.py" "$@"
