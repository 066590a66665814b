#!/bin/bash
# RocksDB 7.8: what GetApproximateSizes says of a range in the memtable is drawn by lot. It counts the nodes of a skip list, level by level,
# and takes a tall one for all that it usually spans. Of equal ranges of ten rows, some are nothing and some thousands of rows.
# One would think that an approximation is off by a block or a small factor, as it is for files. A plan that goes by it changes from run to run.
# Seen with librocksdb-dev 7.8.3-2, g++ 12.2, 5,000 ranges of ten rows each:
#   some ranges are taken for empty: yes
#   some for more than 100 times their size: yes
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get -qq -o APT::Sandbox::User=root download librocksdb-dev=7.8.3-2 librocksdb7.8=7.8.3-2 \
    libgflags2.2 libsnappy1v5 liblz4-1 libzstd1 libbz2-1.0 zlib1g
for package in *.deb; do dpkg -x "$package" root; done
cat >try.cpp <<'CPP'
#include <rocksdb/db.h>

#include <algorithm>
#include <cstdio>
#include <memory>

int main() {
    rocksdb::Options options;
    options.create_if_missing = true;
    rocksdb::DB* opened = nullptr;
    if (!rocksdb::DB::Open(options, "db", &opened).ok()) return 1;
    std::unique_ptr<rocksdb::DB> db(opened);
    const auto prefix = [](int range) { return std::to_string(10000 + range); };
    for (int range = 0; range < 5000; ++range)
        for (char row = '0'; row <= '9'; ++row) db->Put({}, prefix(range) + row, std::string(84, 'x'));
    rocksdb::SizeApproximationOptions with_memory;
    with_memory.include_memtables = true;
    std::uint64_t least = UINT64_MAX, most = 0;
    for (int range = 0; range < 5000; ++range) {
        const std::string start = prefix(range), end = prefix(range + 1);
        const rocksdb::Range keys(start, end);
        std::uint64_t bytes = 0;
        db->GetApproximateSizes(with_memory, db->DefaultColumnFamily(), &keys, 1, &bytes);
        least = std::min(least, bytes);
        most = std::max(most, bytes);
    }
    std::fprintf(stderr, "ranges of 1,000 bytes: from %lu to %lu\n", least, most);
    std::printf("some ranges are taken for empty: %s\n", least == 0 ? "yes" : "no");
    std::printf("some for more than 100 times their size: %s\n", most > 100'000 ? "yes" : "no");
}
CPP
library=root/usr/lib/x86_64-linux-gnu
g++ -std=c++17 -O1 -isystem root/usr/include try.cpp -o try "$library/librocksdb.so.7.8" \
    -Wl,-rpath-link,"$library:root/lib/x86_64-linux-gnu"
LD_LIBRARY_PATH="$library:root/lib/x86_64-linux-gnu" ./try | tee seen
diff - seen <<'SEEN'
some ranges are taken for empty: yes
some for more than 100 times their size: yes
SEEN
