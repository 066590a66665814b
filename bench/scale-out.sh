#!/usr/bin/env bash
# Measures the work of each node in clusters of three and nine nodes. See scale_out.py.
#   bench/scale-out.sh BINARY [BASELINE_BINARY] [--short]
exec python3 -B "$(dirname "$0")/scale_out.py" "$@"
