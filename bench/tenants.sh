#!/usr/bin/env bash
# Measures how well a role is isolated from a greedy one, and the throughput under overload. See tenants.py.
#   bench/tenants.sh BINARY [NODES ...] [neighbor] [weights] [overload] [writes]
exec /usr/bin/python3 -B "$(dirname "$0")/tenants.py" "$@"
