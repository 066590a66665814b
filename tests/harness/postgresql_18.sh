#!/bin/bash
# Prints the folder of PostgreSQL 18's programs: PG_BIN if it is set, or an installation from conda-forge.
set -euo pipefail
[[ -z ${PG_BIN:-} ]] || { echo "$PG_BIN"; exit; }
# PostgreSQL does not run as root, so its user must be able to read the folder.
prefix=/var/tmp/aerolith-postgresql-18
if [[ ! -d $prefix/bin ]]; then
    command -v micromamba >/dev/null || { echo "Set PG_BIN to the programs of PostgreSQL 18, or install micromamba." >&2; exit 1; }
    micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge postgresql=18 >&2
fi
echo "$prefix/bin"
