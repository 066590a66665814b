#!/bin/bash
# RocksDB 7.8: after an automatic compaction has run out of space, writes and Resume() succeed, but the database stays in an error state.
# In that state it refuses a compaction whose input is larger than the free space, even one that would write nothing because all its
# keys are deleted. One would think that deleting rows and compacting frees a full disk.
# A listener that clears the error of the failed compaction avoids this state.
# Seen with librocksdb-dev 7.8.3-2, g++ 12.2, 40 MB of rows on a file system of 60 MB:
#   error kept: put OK, resume OK, compaction refused as too large, space freed: no
#   error cleared: put OK, resume OK, compaction OK, space freed: yes
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get -qq -o APT::Sandbox::User=root download librocksdb-dev=7.8.3-2 librocksdb7.8=7.8.3-2 \
    libgflags2.2 libsnappy1v5 liblz4-1 libzstd1 libbz2-1.0 zlib1g
for package in *.deb; do dpkg -x "$package" root; done
cat >try.cpp <<'CPP'
#include <rocksdb/db.h>
#include <rocksdb/listener.h>

#include <atomic>
#include <cstdio>
#include <filesystem>
#include <thread>

struct Listener : rocksdb::EventListener {
    bool clears = false;
    std::atomic<bool> has_failed{false};
    void OnBackgroundError(rocksdb::BackgroundErrorReason, rocksdb::Status* status) override {
        if (clears) *status = rocksdb::Status::OK();
        has_failed = true;
    }
};

int main(int, char** arguments) {
    const auto listener = std::make_shared<Listener>();
    listener->clears = arguments[1] == std::string("cleared");
    rocksdb::Options options;
    options.create_if_missing = true;
    options.compression = rocksdb::kNoCompression;
    options.write_buffer_size = 12 << 20;
    options.db_log_dir = ".";
    options.listeners = {listener};
    rocksdb::DB* opened = nullptr;
    if (!rocksdb::DB::Open(options, "disk/db", &opened).ok()) return 1;
    const std::unique_ptr<rocksdb::DB> db(opened);
    rocksdb::WriteOptions unlogged;
    unlogged.disableWAL = true;
    const auto key = [](int row) { return std::to_string(100000 + row); };
    // Four overlapping files start a compaction.
    for (int file = 0; file < 4; ++file) {
        for (int row = file; row < 40000; row += 4) db->Put(unlogged, key(row), std::string(1000, 'x'));
        db->Flush({});
    }
    while (!listener->has_failed) std::this_thread::yield();
    db->SetOptions({{"disable_auto_compactions", "true"}});
    db->PauseBackgroundWork();  // waits until the failed compaction has removed its output
    db->ContinueBackgroundWork();
    const rocksdb::Status put = db->Put(unlogged, key(0), "");
    for (int row = 0; row < 40000; ++row) db->Delete(unlogged, key(row));
    const rocksdb::Status resumed = db->Resume();
    const rocksdb::Status compacted = db->CompactRange({}, nullptr, nullptr);
    std::printf("error %s: put %s, resume %s, compaction %s, space freed: %s\n", arguments[1], put.ToString().c_str(),
                resumed.ToString().c_str(),
                compacted.IsCompactionTooLarge() ? "refused as too large" : compacted.ToString().c_str(),
                std::filesystem::space("disk").available > 50 << 20 ? "yes" : "no");
}
CPP
library=root/usr/lib/x86_64-linux-gnu
g++ -std=c++17 -pthread -isystem root/usr/include try.cpp -o try "$library/librocksdb.so.7.8" \
    -Wl,-rpath-link,"$library:root/lib/x86_64-linux-gnu"
mkdir disk
for error in kept cleared; do
    LD_LIBRARY_PATH="$library:root/lib/x86_64-linux-gnu" unshare --map-root-user --mount \
        sh -c "mount -t tmpfs -o size=60m none disk && timeout 120 ./try $error"
done | tee seen
diff - seen <<'SEEN'
error kept: put OK, resume OK, compaction refused as too large, space freed: no
error cleared: put OK, resume OK, compaction OK, space freed: yes
SEEN
