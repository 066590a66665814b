#!/bin/bash
# run.sh <build folder> [suite] [arguments of compare.py]: downloads Debian's source and conda-forge's build of
# PostgreSQL 18 once, and compares one of its suites. PG_BIN can name another installation.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
build=$(realpath "$1")
shift
suite=core
if [[ ${1:--} != -* ]]; then suite=$1; shift; fi
sources=$build/regress/postgresql-18

[[ -d $sources ]] || "$here/../harness/debian_source.sh" sid postgresql-18 "$sources" '*/src/test/*' '*/src/pl/*' '*/contrib/*'
PG_BIN=$("$here/../harness/postgresql_18.sh")
export PG_BIN
export PATH=$PG_BIN:$PATH
case $suite in
    core) folder=src/test/regress ;;
    isolation) folder=src/test/isolation ;;
    plpgsql) folder=src/pl/plpgsql/src ;;
    *) folder=contrib/$suite ;;
esac
[[ -d $sources/$folder ]] || { echo "there is no suite $suite; use core, isolation, plpgsql or a contrib module" >&2; exit 1; }
exec "$here/compare.py" "$build" "$sources/$folder" "$@"
