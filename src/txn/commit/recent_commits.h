#pragma once

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>

#include "common/result.h"
#include "storage/timestamp.h"
#include "txn/commit/index_set.h"
#include "txn/commit/read_spans.h"
#include "txn/commit/written_keys.h"

namespace aerolith {

/// Returns PostgreSQL's 40001 error for read/write dependencies that allow no serial order.
Error no_serial_order();

/// Records the transactions that ended while a serializable transaction was running, and decides whether that
/// transaction may commit (serializable snapshot isolation).
///
/// A transaction that read a value which another one then overwrote must precede the writer in any serial order (an
/// rw-antidependency). Every cycle contains two consecutive such edges, reader -> pivot -> writer, where the writer
/// commits first, and before the reader's snapshot if the reader is read-only (Cahill, Röhm and Fekete 2008; Ports and
/// Grittner 2012). Of the reader and the pivot, this check aborts the one that ends last; see also RunningTransactions.
///
/// To bound memory, the oldest transactions are merged into a summary of the indexes that they used. That can cause
/// false conflicts for the transactions that began before them. Not thread-safe.
class RecentCommits {
  public:
    struct Ended {
        Timestamp at;
        std::shared_ptr<const WrittenKeys> writes;  // null for a read-only transaction
        std::shared_ptr<const ReadSpans> reads;     // null if the read set is unknown
        /// The newest commit that the transaction can depend on: `at`, or its snapshot if it was read-only.
        Timestamp horizon;
        // The first commit that overwrote one of the transaction's reads, or nullopt if none did.
        std::optional<Timestamp> overwritten_at = {};
        std::size_t bytes = 0;  // set by add()
    };
    struct Candidate {
        Timestamp snapshot;
        const ReadSpans& reads;
        const WrittenKeys* writes;  // null for a read-only transaction
        /// If false, a transaction that writes may commit only if none of its reads was overwritten. True requires
        /// that the read sets of all relevant transactions are recorded.
        bool may_be_reordered;
    };

    explicit RecentCommits(std::size_t max_bytes = 64u << 20) : max_bytes_(max_bytes) {}

    /// Returns 40001 if the candidate must abort. Otherwise returns the timestamp of the first commit that overwrote
    /// one of its reads, or nullopt if there is none.
    Result<std::optional<Timestamp>> check(const Candidate& candidate) const;
    /// Records an ended transaction. REQUIRES: calls are in ascending order of `at`.
    void add(Ended ended);
    /// Returns whether a read-only transaction at `snapshot` could fail check(), depending on its reads.
    bool has_pivot_for(Timestamp snapshot) const;
    /// Returns whether a commit in (after, until] has overwritten `reads`. Ignores the summary.
    bool has_writer_of(const ReadSpans& reads, Timestamp after, Timestamp until) const;
    /// Returns whether a recorded transaction may have read one of `keys`.
    bool has_reader_of(const WrittenKeys& keys) const;
    /// Returns the number of transactions after `snapshot`, without those in the summary.
    std::size_t count_after(Timestamp snapshot) const {
        return static_cast<std::size_t>(ended_.end() - first_after(snapshot));
    }
    void discard_up_to(Timestamp snapshot);
    void clear() { discard_up_to({UINT64_MAX}); }

    /// Returns a read set that covers the whole key space.
    static std::shared_ptr<const ReadSpans> all_keys();

  private:
    struct Summary {
        Timestamp at, horizon;                    // the newest of each
        std::optional<Timestamp> overwritten_at;  // the oldest
        IndexSet writes, reads;
    };

    void summarize(const Ended& ended);
    void drop_oldest();
    std::deque<Ended>::const_iterator first_after(Timestamp snapshot) const {
        return std::ranges::upper_bound(ended_, snapshot, {}, &Ended::at);
    }

    std::deque<Ended> ended_;
    Summary summary_;
    std::size_t bytes_ = 0;  // of ended_
    const std::size_t max_bytes_;
};

}  // namespace aerolith
