#pragma once

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>

#include "common/result.h"
#include "storage/timestamp.h"
#include "txn/read_spans.h"
#include "txn/written_keys.h"

namespace aerolith {

/// 40001, of transactions that have no serial order.
Error no_serial_order();

/// The transactions that have ended while a serializable one runs, and whether that one may commit.
///
/// Who has read what another then overwrote comes before that one in any serial order. Every cycle has
/// two such steps in a row, reader -> pivot -> writer, of which the writer commits first, and before
/// the reader's snapshot if that only reads (Cahill, Röhm and Fekete 2008; Ports and Grittner 2012). Of
/// reader and pivot, the one that ends last is refused. Not thread-safe.
class RecentCommits {
  public:
    struct Ended {
        Timestamp at;
        std::shared_ptr<const WrittenKeys> writes;  // null: it only read
        std::shared_ptr<const ReadSpans> reads;     // null: nobody knows
        /// What it may have seen was committed up to here: `at`, or its snapshot if it only read.
        Timestamp horizon;
        std::optional<Timestamp> overwritten_at = {};  // see check()
    };
    struct Candidate {
        Timestamp snapshot;
        const ReadSpans& reads;
        const WrittenKeys* writes;  // null: it only reads
        /// All readers that count are added here. Else one that writes must find its reads unchanged.
        bool readers_are_known;
    };

    /// Gives the first commit that has changed what it read.
    Result<std::optional<Timestamp>> check(const Candidate& candidate) const;
    /// In the order of `at`.
    void add(Ended ended) { ended_.push_back(std::move(ended)); }
    std::size_t count_after(Timestamp snapshot) const {
        return static_cast<std::size_t>(ended_.end() - first_after(snapshot));
    }
    void forget_up_to(Timestamp snapshot) { ended_.erase(ended_.begin(), first_after(snapshot)); }
    void clear() { ended_.clear(); }

    static std::shared_ptr<const ReadSpans> all_keys();

  private:
    std::deque<Ended>::const_iterator first_after(Timestamp snapshot) const {
        return std::ranges::upper_bound(ended_, snapshot, {}, &Ended::at);
    }

    std::deque<Ended> ended_;
};

}  // namespace aerolith
