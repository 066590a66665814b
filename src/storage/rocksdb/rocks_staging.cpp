#include "storage/rocksdb/rocks_staging.h"

#include <filesystem>

#include "runtime/disk.h"

namespace aerolith {

Status RocksStaging::open() {
    StagingId last = 0;
    const std::unique_ptr<rocksdb::Iterator> stored(db_.NewIterator(rocksdb::ReadOptions()));
    for (stored->SeekToFirst(); stored->Valid(); stored->Next()) {
        last = byte_swap(TRY(ByteReader(view(stored->key())).get<StagingId>()));
        stamps_.set(last, TRY(ByteReader(view(stored->value())).get<std::uint64_t>()));
    }
    TRY(from_rocks(stored->status()));
    if (TRY(system_disk().exists(root())))
        for (const std::string& name : TRY(system_disk().list(root())))
            last = std::max<StagingId>(last, std::strtoull(name.c_str(), nullptr, 10));
    last_id_.store(last);
    return {};
}

StoreStaging RocksStaging::begin() {
    const StagingId id = ++last_id_;
    return {
        id, StagedStamps::placeholder(id),
        std::make_unique<RocksLoad>(db_, families_, directory_of(id), RocksLoad::Ending::kKeep)};
}

// RocksDB removes each file from the directory after it has ingested all of them. A repeated call finds
// all files, some or none, and ingesting a file again changes nothing.
Status RocksStaging::ingest(StagingId id, std::uint64_t stamp) {
    const std::uint64_t placeholder = StagedStamps::placeholder(id);
    if (stamps_.resolve(placeholder) == placeholder && !TRY(system_disk().exists(directory_of(id))))
        return error(SqlState::kDataCorrupted,
                     "the table files of a committed transaction are missing from \"{}\"",
                     directory_of(id));
    std::string key, value;
    append_big(key, id);
    append_little(value, stamp);
    rocksdb::WriteOptions no_log;
    no_log.disableWAL = true;
    TRY(from_rocks(db_.Put(no_log, key, value)));
    FamilyHandles all = families_;
    all.push_back(db_.DefaultColumnFamily());
    rocksdb::FlushOptions options;
    options.allow_write_stall = true;
    TRY(from_rocks(db_.Flush(options, all)));
    stamps_.set(id, stamp);
    TRY(ingest_table_files(db_, families_, directory_of(id)));
    discard(id);
    return {};
}

void RocksStaging::discard(StagingId id) {
    std::error_code ignored;  // the next start removes what remains
    std::filesystem::remove_all(directory_of(id), ignored);
}

void RocksStaging::discard_all() {
    std::error_code ignored;
    std::filesystem::remove_all(root(), ignored);
}

}  // namespace aerolith
