#pragma once

#include <map>
#include <set>

#include "replication/stream/change_reader.h"
#include "replication/watches/net_changes.h"

namespace aerolith {

class WatchSlot;

/// A position in the change stream, which is the same on every node.
struct ChangePosition {
    static constexpr std::uint64_t kEnd = UINT64_MAX;

    Timestamp commit;
    std::uint64_t sequence = kEnd;  ///< how many changes of that transaction precede the position

    /// Returns the newest timestamp whose transaction lies completely before the position.
    Timestamp resolved() const { return sequence == kEnd ? commit : Timestamp{commit.value - 1}; }
    auto operator<=>(const ChangePosition&) const = default;
};

/// A change of a watched table, or of one of its partitions or children. Without any row it is a reset: the contents
/// changed in a way that the stream does not describe row by row.
struct WatchedChange {
    ChangePosition position;  ///< just after the change
    Oid table = kInvalidOid;
    Oid leaf = kInvalidOid;  ///< the table that stores the row
    std::optional<ChangeRow> old_row = {},
                             new_row = {};  ///< with the columns that `table` had then
    std::size_t bytes = sizeof(WatchedChange);
};
using WatchedChangePtr = std::shared_ptr<const WatchedChange>;

/// All changes of some tables between two positions, in order.
struct WatchedChangeBatch {
    std::vector<WatchedChangePtr> changes;
    ChangePosition end;
    std::size_t bytes = 0;

    void add(WatchedChangePtr change) {
        bytes += change->bytes;
        changes.push_back(std::move(change));
    }
    bool is_full() const { return bytes >= 512 << 10; }
};

/// Reads the change stream in bounded batches, which may end within a transaction. Must not be used after an error.
class WatchedChangeReader {
  public:
    WatchedChangeReader(const WatchSlot& slot, ChangePosition start)
        : slot_(slot), start_(start), position_{start.resolved()} {}

    /// Returns the next net changes of `tables`, up to the transaction at `limit`.
    Result<WatchedChangeBatch> read(const std::set<Oid>& tables, Timestamp limit);
    ChangePosition position() const { return std::max(start_, position_); }

  private:
    /// Returns false if there is no transaction up to `limit`.
    Result<bool> begin_transaction(Timestamp limit);
    /// Reads the whole current transaction to compute net_.
    Status preview(const std::set<Oid>& tables);
    void add_change(const StreamChange& change, WatchedChangeBatch& batch);
    void end_transaction(WatchedChangeBatch& batch);

    const WatchSlot& slot_;
    const ChangePosition start_;
    ChangePosition position_;
    std::unique_ptr<ChangeReader> reader_, previewer_;  // both are in the same transaction
    const StreamTransaction* unpreviewed_ = nullptr;    // of previewer_, until its changes are read
    std::set<Oid> previewed_tables_;
    std::map<Oid, NetChanges> net_;  // by watched table
    bool has_rows_ = false;          // whether any of net_ has
};

}  // namespace aerolith
