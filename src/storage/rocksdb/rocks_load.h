#pragma once

#include <rocksdb/db.h>

#include <array>
#include <deque>
#include <future>

#include "storage/load_order.h"
#include "storage/rocksdb/rocks_watcher.h"

namespace aerolith {

using FamilyHandles = std::vector<rocksdb::ColumnFamilyHandle*>;

/// Writes sorted entries into table files on background threads. An error in writing a file is returned
/// by a later call.
class RocksLoad final : public StoreLoad {
  public:
    enum class Ending : std::uint8_t {
        kIngest,  ///< finish() adds the files to the database
        kKeep,  ///< finish() syncs the files and leaves them for ingest_table_files()
    };
    /// `directory` is created, and must be on the database's file system.
    RocksLoad(rocksdb::DB& db, const FamilyHandles& families, std::string directory, Ending ending);
    /// Removes the directory, unless finish() has kept it.
    ~RocksLoad() override;

    Status put(Family family, std::string_view key, std::string_view value,
               std::string_view more) override;
    Status finish() override;

  private:
    class TableFile;
    using Task = std::shared_future<rocksdb::Status>;

    /// The table (SST) file that is being written for one column family.
    struct Output {
        std::shared_ptr<TableFile> file;
        Task last_task;
        std::string chunk;  // entries not yet passed to a task: key and value sizes (u32), key, value
        std::uint32_t index = 0;  // index ID of the last key
        std::size_t file_bytes = 0, file_entries = 0, total_bytes = 0;
    };

    static bool ends_file(const Output& output, std::uint32_t next_index);
    /// Passes the buffered entries of `family` to a background thread for writing. If `ends_file`, they complete the
    /// current table file.
    Status write_chunk(Family family, bool ends_file);
    Status await_tasks(std::size_t remaining);

    rocksdb::DB& db_;
    const FamilyHandles& families_;
    const std::string directory_;
    const Ending ending_;
    bool is_kept_ = false;
    std::array<Output, kFamilyCount> outputs_;
    LoadOrder order_;
    std::deque<Task> tasks_;
    std::size_t files_ = 0;
};

/// Moves the files that a RocksLoad has written into the database, atomically and durably. Does nothing
/// if the directory is missing or empty.
Status ingest_table_files(rocksdb::DB& db, const FamilyHandles& families,
                          const std::string& directory);

}  // namespace aerolith
