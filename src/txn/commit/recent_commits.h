#pragma once

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>

#include "common/result.h"
#include "storage/timestamp.h"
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
/// Grittner 2012). Of the reader and the pivot, this check aborts the one that ends last; see also RunningReaders. Not
/// thread-safe.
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
    };
    struct Candidate {
        Timestamp snapshot;
        const ReadSpans& reads;
        const WrittenKeys* writes;  // null for a read-only transaction
        /// True if RecentCommits receives the read sets of all relevant transactions. If false, a transaction that
        /// writes may commit only if none of its reads was overwritten.
        bool readers_are_known;
    };

    /// Returns 40001 if the candidate must abort. Otherwise returns the timestamp of the first commit that overwrote
    /// one of its reads, or nullopt if there is none.
    Result<std::optional<Timestamp>> check(const Candidate& candidate) const;
    /// Records an ended transaction. REQUIRES: calls are in ascending order of `at`.
    void add(Ended ended) { ended_.push_back(std::move(ended)); }
    std::size_t count_after(Timestamp snapshot) const {
        return static_cast<std::size_t>(ended_.end() - first_after(snapshot));
    }
    void discard_up_to(Timestamp snapshot) { ended_.erase(ended_.begin(), first_after(snapshot)); }
    void clear() { ended_.clear(); }

    /// Returns a read set that covers the whole key space.
    static std::shared_ptr<const ReadSpans> all_keys();

  private:
    std::deque<Ended>::const_iterator first_after(Timestamp snapshot) const {
        return std::ranges::upper_bound(ended_, snapshot, {}, &Ended::at);
    }

    std::deque<Ended> ended_;
};

}  // namespace aerolith
