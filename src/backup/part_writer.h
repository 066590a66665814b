#pragma once

#include <atomic>

#include "backup/repository.h"
#include "txn/placement/unavailable_keys.h"
#include "txn/rows/committed_rows.h"
#include "txn/transaction.h"

namespace aerolith {

/// Writes the rows of key ranges, as of one snapshot, as the backup ranges (BackupPart) of one backup. Thread-safe.
class PartWriter {
  public:
    /// The target size of a backup range, which is held in memory in full while it is written or read.
    static constexpr std::size_t kPartBytes = 8 << 20;

    /// `backup` is the backup's name. `run` is the number of this attempt at the backup, and makes its file names
    /// differ from those that earlier attempts left behind.
    PartWriter(const Repository& repository, std::string backup, std::uint32_t run,
               Transaction& transaction, Snapshot snapshot, const UnavailableKeys& down,
               CancelToken& cancel)
        : repository_(repository),
          backup_(std::move(backup)),
          transaction_(transaction),
          snapshot_(snapshot),
          down_(down),
          cancel_(cancel),
          layers_(std::uint64_t{run} << 32) {}

    /// Writes all rows of `span` and returns backup ranges that cover it. Each has one layer, or none if it has no
    /// rows.
    Result<std::vector<BackupPart>> write_full(const KeySpan& span);
    /// Compares the snapshot with `rows`, the stored contents of the backup range `part`, and returns the range with
    /// one more layer for the differences, if any. Returns `nullopt` if so much has changed that the range should be
    /// rewritten in full.
    Result<std::optional<BackupPart>> write_changes(BackupPart part, const LayeredRows& rows);
    /// Like write_changes(), but does not read the backup range `part`: the changes are the keys written after `since`,
    /// according to CommittedRows::scan_written(). Adds the new layer to `bundle`. Also returns `nullopt` if the store
    /// cannot list the changes.
    Result<std::optional<BackupPart>> write_changes_since(BackupPart part, CommittedRows& rows,
                                                          Timestamp since, LayerBundle& bundle);
    /// Writes `bundle` to the repository and clears it.
    Status flush(LayerBundle& bundle);

  private:
    std::string next_name() { return fmt::format("{}-{}", backup_, ++layers_); }
    /// Like scan_entries(), but reads the keys of `down_` from surviving replicas.
    Status scan(const KeySpan& span, const UnavailableKeys::RowVisitor& each);
    Status add_layer(BackupPart& part, std::string_view layer);

    const Repository& repository_;
    const std::string backup_;
    Transaction& transaction_;
    const Snapshot snapshot_;
    const UnavailableKeys& down_;
    CancelToken& cancel_;
    std::atomic<std::uint64_t> layers_;
};

}  // namespace aerolith
