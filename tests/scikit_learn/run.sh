#!/bin/bash
# run.sh <build folder> [seed]: compares CREATE MODEL with scikit-learn. With AEROLITH_SERVER=six, it uses six nodes.
set -euo pipefail
here=$(dirname "$(realpath "$0")") build=$(realpath "$1")
# Debian's SciPy cannot be installed beside the Boost version that the server needs, so it is only unpacked.
packages=${AEROLITH_SCIKIT_LEARN:-$build/scikit_learn}
if [[ ! -d $packages/root ]]; then
    mkdir -p "$packages"
    (cd "$packages" && apt-get download python3-{sklearn,sklearn-lib,scipy} \
        && for package in *.deb; do dpkg -x "$package" unpacked; done && mv unpacked root)
fi
PYTHONPATH=$packages/root/usr/lib/python3/dist-packages OMP_NUM_THREADS=1 \
    exec "$build/tests/harness/with_server" --server "${AEROLITH_SERVER:-aerolith}" --binary "$build/aerolith" -- \
    /usr/bin/python3 -B "$here/compare.py" "${@:2}"
