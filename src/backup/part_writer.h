#pragma once

#include <atomic>

#include "backup/repository.h"
#include "txn/rows/committed_rows.h"
#include "txn/transaction.h"

namespace aerolith {

/// Writes what a snapshot shows of spans of keys as parts of one backup. Thread-safe.
class PartWriter {
  public:
    /// A part is in memory as a whole, when it is written and when it is read.
    static constexpr std::size_t kPartBytes = 8 << 20;

    /// `run`: tells its files from those that earlier writers of the backup have left.
    PartWriter(const Repository& repository, std::string backup, std::uint32_t run,
               Transaction& transaction, Snapshot snapshot, CancelToken& cancel)
        : repository_(repository),
          backup_(std::move(backup)),
          transaction_(transaction),
          snapshot_(snapshot),
          cancel_(cancel),
          layers_(std::uint64_t{run} << 32) {}

    /// Parts that cover the span, each with one layer, or none if it has no rows.
    Result<std::vector<BackupPart>> write_whole(const KeySpan& span);
    /// The part with one more layer for what differs from its rows, if anything does. Nothing: so much
    /// differs by now that it is better written whole.
    Result<std::optional<BackupPart>> write_changes(BackupPart part, const LayeredRows& rows);
    /// The same without its rows, by what the store says has been written since (CommittedRows::scan_written).
    /// The layer goes into the bundle. Nothing also when the store cannot tell.
    Result<std::optional<BackupPart>> write_written(BackupPart part, CommittedRows& rows,
                                                    Timestamp since, LayerBundle& bundle);
    /// Writes it, and leaves it empty.
    Status flush(LayerBundle& bundle);

  private:
    std::string next_name() { return fmt::format("{}-{}", backup_, ++layers_); }
    Status add_layer(BackupPart& part, std::string_view layer);

    const Repository& repository_;
    const std::string backup_;
    Transaction& transaction_;
    const Snapshot snapshot_;
    CancelToken& cancel_;
    std::atomic<std::uint64_t> layers_;
};

}  // namespace aerolith
