#pragma once

#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// The writes of a large transaction as table files that are durable and not yet part of the store.
/// ApplyBatch::ingest() commits them; OrderedStore::discard_staging() removes them.
struct StagedCommit {
    StagingId id = 0;
    /// For each index, the span from its first to its last written key.
    std::vector<KeySpan> spans;
};

/// Writes a StagedCommit: the new versions, and copies of the versions that they replace for the history.
/// This happens before the transaction has its timestamp, while other transactions commit, so the
/// transaction must hold its locks from before the first add() until the commit. Not thread-safe.
class StagedCommitWriter {
  public:
    /// `commit` is the commit timestamp if the commit is already in the log, and otherwise nullopt. In the first case
    /// the store may already contain the transaction's rows from before a crash.
    explicit StagedCommitWriter(MvccStore& store, std::optional<Timestamp> commit = std::nullopt);

    /// Returns whether `key` is above all keys that have been added.
    bool accepts(std::string_view key) const;
    /// Adds one write. Fails with XX000 unless accepts(key).
    Status add(WriteEffect effect, std::string_view key, std::string_view row);
    /// Makes the files durable. Without this call the destructor removes them.
    Result<StagedCommit> finish();

  private:
    Status supersede(std::string_view key, std::string_view moved_to);

    OrderedStore& engine_;
    const CloneStore& clones_;
    const std::optional<Timestamp> commit_;
    StoreStaging staging_;
    std::unique_ptr<StoreIterator> old_rows_;
    bool has_read_single_ = false;  // `old_rows_` covers only one key
    std::vector<KeySpan> spans_;
    std::string last_key_, history_key_;
};

}  // namespace aerolith
