#!/usr/bin/env bash
# Writes the data and the queries of TPC-H or TPC-DS into a folder, with a DuckDB that micromamba installs there.
#   bench/generate-tpc.sh tpch|tpcds SCALE FOLDER
set -euo pipefail
here=$(dirname "$(realpath "$0")")
cd "$3"
micromamba create --quiet --yes --prefix "$PWD/duckdb" --override-channels --channel conda-forge python-duckdb=0.10.3 > /dev/null
duckdb/bin/python "$here/$1/generate.py" "$2"
