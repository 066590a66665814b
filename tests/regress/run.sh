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

# Uses the machine's Debian mirrors with a private package list, which leaves apt's configuration as it is.
download() (
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    cd "$scratch"
    mkdir -p lists/partial unpacked
    apt-get indextargets --format 'deb-src $(REPO_URI) sid main' 'Created-By: Packages' 'Origin: Debian' \
        'Label: Debian' | sort -u >sources.list
    options=(-qq -o "Dir::Etc::sourcelist=$scratch/sources.list" -o Dir::Etc::sourceparts=-
        -o "Dir::State::lists=$scratch/lists" -o "Dir::Cache=$scratch" -o "APT::Sandbox::User=$(id -un)")
    apt-get "${options[@]}" update
    apt-get "${options[@]}" source --download-only postgresql-18
    tar -xf postgresql-18_*.orig.tar.bz2 -C unpacked --strip-components=1 --wildcards '*/src/test/*' '*/src/pl/*' '*/contrib/*'
    mkdir -p "$build/regress"
    mv unpacked "$sources"
)

[[ -d $sources ]] || { echo "Downloading the source of PostgreSQL 18"; download; }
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
