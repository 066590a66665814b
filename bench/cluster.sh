#!/usr/bin/env bash
# Measures the round trips and the CPU time of application workloads on clusters. See cluster.py.
#   bench/cluster.sh BINARY [BASELINE_BINARY] [--nodes N] [--only REGEX]
exec /usr/bin/python3 -B "$(dirname "$0")/cluster.py" "$@"
