#pragma once

#include "storage/rocksdb/rocks_load.h"
#include "storage/rocksdb/rocks_stamps.h"

namespace aerolith {

// On disk:
//   staged/<id>/                         the table files of a load that has not been ingested
//   default family: id (u64 BE) -> stamp (u64 LE) of every staged load that has been ingested

/// Manages the staged loads of a RocksDB database: bulk loads whose files are written first and ingested later with a
/// commit timestamp (see StoreStaging). Thread-safe.
class RocksStaging {
  public:
    /// All arguments must outlive this object.
    RocksStaging(rocksdb::DB& db, const FamilyHandles& families, StagedStamps& stamps)
        : db_(db), families_(families), stamps_(stamps) {}

    /// Reads the commit timestamps of the bulk loads ingested so far. Must be called before any other use of the
    /// database.
    Status open();
    StoreStaging begin();
    Status ingest(StagingId id, std::uint64_t stamp);
    void discard(StagingId id);
    void discard_all();

  private:
    std::string root() const { return db_.GetName() + "/staged"; }
    std::string directory_of(StagingId id) const { return fmt::format("{}/{}", root(), id); }

    rocksdb::DB& db_;
    const FamilyHandles& families_;
    StagedStamps& stamps_;
    std::atomic<StagingId> last_id_{0};
};

}  // namespace aerolith
