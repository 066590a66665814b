#!/bin/bash
# run.sh <aerolith> [tests]: builds the image and the archive of that program, and tests them. See README.md.
set -euo pipefail
program=$(realpath "$1")
shift
cd "$(dirname "$0")/../.."
[[ $EUID -eq 0 ]] || { echo "These tests create containers and networks, which needs root."; exit 1; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

micromamba create --quiet --yes --prefix "$work/tools" --override-channels --channel conda-forge \
    kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd=3.4.16 kubernetes-helm=4.2.0 docker-compose=5.5.1
packaging/image/build.sh "$program" "$work"
packaging/tarball.sh "$program" "$work"
PATH=$work/tools/bin:$PATH tests/deploy/deploy_test.py "$work" "$@"
