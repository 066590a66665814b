#!/usr/bin/env bash
# Measures the CPU cost of byzantine mode, and how it scales. See byzantine.py.
#   bench/byzantine.sh BINARY [--short]
exec python3 -B "$(dirname "$0")/byzantine.py" "$@"
