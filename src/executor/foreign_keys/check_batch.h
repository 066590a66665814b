#pragma once

#include "executor/foreign_keys/foreign_keys.h"
#include "txn/transaction.h"

namespace aerolith {

/// Returns the key of the row that `values` reference. Returns nullopt unless the constraint references exactly the
/// table's primary key, with values of the same types.
std::optional<std::string> referenced_row_key(const ForeignKeyUse& use,
                                              std::span<const Value> values);

/// Saves the round trips of many foreign key checks. It locks the rows that are referenced by primary key with one
/// request, which also fetches them, and performs the other checks of each foreign key with one statement. It never waits
/// for a row lock and reports no violation: the caller processes each event for which has_passed() is false.
class CheckBatch {
  public:
    CheckBatch(Transaction& transaction, InternalQueries& queries, const FormatSettings& settings)
        : transaction_(transaction), queries_(queries), settings_(settings) {}

    /// Adds an event that is due, and may call flush(). REQUIRES: the constraint's tables are locked, and the positions
    /// in the caller's queue ascend.
    Status add(std::size_t position, const ConstraintEvent& event);
    /// Adds a trigger call that is due. No later check can pass ahead of it, because it may change any row.
    void add_trigger() { follows_change_ = true; }
    /// Performs the pending work.
    Status flush();
    /// Returns whether the check of a referencing row may have to wait.
    bool is_blocked() const { return is_blocked_; }
    /// Returns whether the event needs no further check.
    bool has_passed(std::size_t position, const ConstraintEvent& event) const;

  private:
    /// The events of one kind and one constraint.
    struct Checks {
        std::vector<ConstraintEvent> pending;
        std::size_t pending_end = 0;  ///< the position after that of the last pending event
        std::size_t passed_end = 0;   ///< the events before this position have passed
        bool has_ended = false;       ///< no further event can pass
    };

    Transaction& transaction_;
    InternalQueries& queries_;
    const FormatSettings& settings_;
    std::vector<std::string> keys_;  // of the rows to lock
    std::map<std::pair<Oid, ConstraintEvent::Kind>, Checks> checks_;
    std::size_t pending_ = 0;  // in `keys_` and `checks_`
    bool is_blocked_ = false;
    bool follows_change_ = false;  // a trigger or an action precedes the next event
};

}  // namespace aerolith
