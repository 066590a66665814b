#pragma once

#include <rocksdb/db.h>

#include <array>
#include <deque>
#include <future>

#include "storage/load_order.h"
#include "storage/rocks_watcher.h"

namespace aerolith {

/// Writes what is loaded into table files, several at a time, which then become part of the
/// database as they are. That a file could not be written a later call says.
class RocksLoad final : public StoreLoad {
  public:
    using Handles = std::vector<rocksdb::ColumnFamilyHandle*>;
    /// `directory`: for the files until then, on the database's disk.
    RocksLoad(rocksdb::DB& db, const Handles& families, std::string directory);
    ~RocksLoad() override;

    Status put(Family family, std::string_view key, std::string_view value) override;
    Status put_all(Family family, Source source) override;
    Status finish() override;

  private:
    struct Files {
        std::string gathered;  // for the next one: sizes of key and value (u32), key, value
        std::vector<std::string> paths;
    };
    struct Writing {
        std::future<void> made;
        std::future<rocksdb::Status> written;
    };
    Status write_gathered(std::size_t family);
    Status begin_file(std::size_t family, Source source);
    Status await_files(std::size_t left);

    rocksdb::DB& db_;
    const Handles& families_;
    const std::string directory_;
    std::array<Files, kFamilyCount> files_;
    LoadOrder order_;
    std::deque<Writing> being_written_;
    std::size_t count_ = 0;
    std::size_t bytes_ = 0;  // of all files, uncompressed
};

}  // namespace aerolith
