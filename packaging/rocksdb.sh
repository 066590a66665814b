#!/usr/bin/env bash
# Builds the RocksDB that Debian has installed once more, from its source package, without the assertions that Debian leaves in.
#   packaging/rocksdb.sh FOLDER FLAGS       makes FOLDER/build/librocksdb.a
# Needs dpkg-dev, and no root: apt is given lists of its own.
set -euo pipefail
mkdir -p "$1"
cd "$1"
# shellcheck disable=SC2016  # for dpkg to fill in
version=$(dpkg-query -W -f '${source:Version}' librocksdb-dev)

if [ "$(cat version 2> /dev/null)" != "$version" ]; then
    rm -rf rocksdb[-_]* build
    # shellcheck disable=SC2016  # for apt to fill in
    apt-get indextargets --format 'deb-src $(REPO_URI) $(RELEASE) main' 'Created-By: Packages' 'Origin: Debian' 'Component: main' | sort -u > sources.list
    [ -s sources.list ] || { echo "apt knows no mirror of Debian to take RocksDB's source from: run apt-get update" >&2; exit 1; }
    mkdir -p lists/partial
    apt=(apt-get -qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$PWD/lists"
        -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o "APT::Sandbox::User=$(id -un)")
    "${apt[@]}" update
    "${apt[@]}" source "rocksdb=$version" > /dev/null
    echo "$version" > version
fi

cmake -S rocksdb-*/ -B build -G Ninja -Wno-dev -DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_FLAGS_RELEASE="-O2 -DNDEBUG -fno-omit-frame-pointer $2" \
    -DCMAKE_UNITY_BUILD=ON -DCMAKE_UNITY_BUILD_BATCH_SIZE=16 -DPORTABLE=ON -DUSE_RTTI=ON -DFAIL_ON_WARNINGS=OFF -DROCKSDB_BUILD_SHARED=OFF \
    -DWITH_{TESTS,TOOLS,CORE_TOOLS,TRACE_TOOLS,BENCHMARK_TOOLS,GFLAGS,LIBURING}=OFF -DWITH_LZ4=ON > /dev/null
cmake --build build --target rocksdb
