#!/usr/bin/env bash
# Builds the program as it is packaged: optimised by a profile of training/, with a RocksDB of its own, and in part at link time.
#   packaging/program.sh FOLDER       makes FOLDER/aerolith, unless that is of these sources already
set -euo pipefail
folder=$(realpath -m "$1")
cd "$(dirname "$0")/.."

digest=$({
    dpkg-query -W librocksdb-dev g++
    find CMakeLists.txt CMakePresets.json cmake grammar src packaging/{program.sh,rocksdb.sh,training} -type f ! -name '*_test.cpp' ! -name '*.md' | sort | xargs sha256sum
} | sha256sum)
[ -x "$folder/aerolith" ] && [ "$(cat "$folder/digest" 2> /dev/null)" = "$digest" ] && exit
rm -f "$folder/digest"

build() {  # flags of the compiler
    packaging/rocksdb.sh "$folder/rocksdb" "$*"
    cmake --fresh --preset packaged -B "$folder" -DAEROLITH_PROFILE_FLAGS="$*" -DAEROLITH_LIB_rocksdb="$folder/rocksdb/build/librocksdb.a" > "$folder/configure.log"
    ninja -C "$folder" aerolith
}

echo "1 of 3: a program that counts what runs"
build -fprofile-generate

echo "2 of 3: training"
find "$folder" -name '*.gcda' -delete
packaging/training/run.sh "$folder/aerolith"

echo "3 of 3: the program"
# Whatever ran counts as hot, and functions that did not run are optimised as ever: by default the compiler would make both small and slow.
# Threads lose some of each other's counts, which are corrected.
build -fprofile-use -fprofile-partial-training --param=hot-bb-count-fraction=2000000000 --param=hot-bb-count-ws-permille=1000 \
    -fprofile-correction -fprofile-reorder-functions -Wno-missing-profile -flto=auto
echo "$digest" > "$folder/digest"
