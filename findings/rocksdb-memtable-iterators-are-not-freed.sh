#!/bin/bash
# RocksDB 7.8: a memtable of one's own, written against the installed headers, gets none of its iterators back. MemTableRep::Get(), which is
# there to be inherited, asks for one without an arena and never destroys it. For a scan it passes an arena and only runs the destructor.
# One would think that an iterator made without an arena is deleted, or that one could override Get() and allocate from the arena; but
# LookupKey and Arena are only declared in these headers.
# Seen with librocksdb-dev 7.8.3-2 and g++ 12.2, and with the same program on Debian 13's 9.10.0-1:
#   1000 calls of Get: 1000 iterators made, 0 destroyed, 0 freed
#   1000 iterators of the database: 1000 iterators made, 1000 destroyed, 0 freed
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get -qq -o APT::Sandbox::User=root download librocksdb-dev=7.8.3-2 librocksdb7.8=7.8.3-2 \
    libgflags2.2 libsnappy1v5 liblz4-1 libzstd1 libbz2-1.0 zlib1g
for package in *.deb; do dpkg -x "$package" root; done
cat >try.cpp <<'CPP'
#include <rocksdb/db.h>
#include <rocksdb/memtablerep.h>

#include <cstdio>
#include <memory>

using namespace rocksdb;
int made, destroyed, freed;

// Of a memtable that gets one entry, which is all that is asked for.
struct Cursor : MemTableRep::Iterator {
    explicit Cursor(const char* only) : only(only) { ++made; }
    ~Cursor() override { ++destroyed; }
    static void operator delete(void* memory) { ++freed, ::operator delete(memory); }
    bool Valid() const override { return at; }
    const char* key() const override { return at; }
    void Next() override { at = nullptr; }
    void Prev() override { at = nullptr; }
    void Seek(const Slice&, const char*) override { at = only; }
    void SeekForPrev(const Slice&, const char*) override { at = only; }
    void SeekToFirst() override { at = only; }
    void SeekToLast() override { at = only; }
    const char *only, *at = nullptr;
};
struct Table : MemTableRep {
    using MemTableRep::MemTableRep;
    void Insert(KeyHandle entry) override { only = static_cast<const char*>(entry); }
    bool Contains(const char*) const override { return only; }
    size_t ApproximateMemoryUsage() override { return 0; }
    Iterator* GetIterator(Arena*) override { return new Cursor(only); }
    const char* only = nullptr;
};
struct Factory : MemTableRepFactory {
    MemTableRep* CreateMemTableRep(const MemTableRep::KeyComparator&, Allocator* allocator, const SliceTransform*, Logger*) override {
        return new Table(allocator);
    }
    const char* Name() const override { return "One"; }
};

void report(const char* what) {
    std::printf("1000 %s: %d iterators made, %d destroyed, %d freed\n", what, made, destroyed, freed);
    made = destroyed = freed = 0;
}

int main() {
    Options options;
    options.create_if_missing = true;
    options.allow_concurrent_memtable_write = false;
    options.memtable_factory = std::make_shared<Factory>();
    DB* opened = nullptr;
    if (!DB::Open(options, "db", &opened).ok()) return 1;
    std::unique_ptr<DB> db(opened);
    db->Put({}, "key", "value");
    std::string value;
    for (int i = 0; i < 1000; ++i)
        if (!db->Get({}, "key", &value).ok() || value != "value") return 1;
    report("calls of Get");
    for (int i = 0; i < 1000; ++i) delete db->NewIterator({});
    report("iterators of the database");
}
CPP
if grep -rE 'class (LookupKey|Arena) *[:{]' root/usr/include; then exit 1; fi
library=root/usr/lib/x86_64-linux-gnu
g++ -std=c++17 -O1 -isystem root/usr/include try.cpp -o try "$library/librocksdb.so.7.8" \
    -Wl,-rpath-link,"$library:root/lib/x86_64-linux-gnu"
LD_LIBRARY_PATH="$library:root/lib/x86_64-linux-gnu" ./try | tee seen
diff - seen <<'SEEN'
1000 calls of Get: 1000 iterators made, 0 destroyed, 0 freed
1000 iterators of the database: 1000 iterators made, 1000 destroyed, 0 freed
SEEN
