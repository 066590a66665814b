#pragma once

#include <map>
#include <span>

#include "cluster/raft/raft_core.h"
#include "cluster/signing/signed_log.h"
#include "storage/log/log_store.h"

namespace aerolith {

/// The records of one Raft group, as recovered from the node's shared log.
struct RecoveredLog {
    RaftPersisted persisted;  ///< hard state and entries
    /// The position and hash from which the entries' hash chain starts; `nullopt` if the log has no such record.
    std::optional<ChainAnchor> anchor;
    /// The encoded quorum certificates passed to RaftStorage::put(); may be empty
    std::string certificates;
};

/// Reads the shared log once and returns the records of every group, by group id.
/// REQUIRES: nothing has been appended since the log was opened.
Result<std::map<std::uint64_t, RecoveredLog>> recover_logs(LogStore& log);

/// Buffers the Raft state that one group must persist, as records of the node's shared log. Not thread-safe.
class RaftStorage {
  public:
    RaftStorage(std::uint64_t group, LogStore& log) : group_(group), log_(log) {}

    // The put methods buffer records, which later become durable together.
    /// Buffers the term and vote. The start of the hash chain (`anchor`) and the encoded quorum certificates go into
    /// the same record, because log truncation always retains that record.
    void put(const RaftHardState& state, const ChainAnchor& anchor, std::string_view certificates);
    void put(RaftAppend append);
    /// Buffers a record that discards all entries and restarts the log after the snapshot at `anchor`.
    void put_reset(const ChainAnchor& anchor);
    bool anything_to_write() const { return !pending_.empty(); }
    /// Returns the first index at which the log on disk differs from the log in memory; UINT64_MAX if none.
    RaftIndex first_unwritten() const { return first_unwritten_; }
    /// Appends the buffered records to `records`. Their data stays valid until written().
    void gather(std::vector<LogRecord>& records) const;
    /// Clears the buffer. Call once the gathered records are durable.
    void written();
    /// Writes and syncs the buffered records. After an error, such as a full disk, they stay buffered for a retry.
    Status write();

  private:
    struct Pending {
        LogRecordKind kind;
        RaftIndex index;
        RaftTerm term;
        RaftBytes data;
    };

    std::uint64_t group_;
    LogStore& log_;
    std::vector<Pending> pending_;
    RaftIndex first_unwritten_ = UINT64_MAX;
};

LogRecordKind record_kind(RaftEntryKind kind);

}  // namespace aerolith
