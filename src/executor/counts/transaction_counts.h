#pragma once

#include <boost/container/flat_map.hpp>

#include "executor/counts/table_changes.h"

namespace aerolith {

/// Accumulates the statistics counters of a session's current transaction. Inserted, updated and deleted rows count
/// even if they are rolled back; the other counters cover only committed changes. Used by one fiber at a time.
class TransactionCounts {
  public:
    TransactionCounts(CountTable& node, Oid database) : node_(node), database_(database) {}

    /// Records written rows. `change` is kInserted, kUpdated or kDeleted.
    void wrote(Oid table, Count change, std::int64_t rows);
    /// Returns the number of rows recorded by wrote() for `table` and `change` in this transaction.
    std::int64_t written(Oid table, Count change) const;
    std::int64_t all_written() const;
    /// Returns the net number of rows that this node's committed transactions have added to the table since the row
    /// count in its statistics was last updated.
    std::int64_t growth(Oid table) const { return node_.read({database_, table})[Count::kGrowth]; }

    /// Records an ANALYZE of the table. `by_itself` is true for an automatic one.
    void analyzed(Oid table, bool by_itself);
    /// Records a VACUUM of the table. `is_counted` is true if it updated the row count in the table's statistics.
    void vacuumed(Oid table, bool is_counted);
    /// Records a TRUNCATE. `known_rows` is the row count in the table's statistics.
    void truncated(Oid table, std::int64_t known_rows);

    /// Records a successful call of a function. It counts even if the transaction is rolled back.
    void called(Oid function, std::int64_t total_nanos, std::int64_t self_nanos);
    /// Returns the counters that called() has recorded for `function` in this transaction.
    Counts calls(Oid function) const;

    /// Opens a savepoint. roll_back_to() and release() identify savepoints by their zero-based position.
    void add_savepoint() { ++depth_; }
    void roll_back_to(std::size_t position);
    void release(std::size_t position);
    /// Adds the transaction's counters to the node's CountTable. Returns the resets that were applied locally, which
    /// the caller must send to the other nodes.
    std::vector<CountReset> end(bool committed);
    /// Removes and returns the changes that depend on the transaction's outcome, for PREPARE TRANSACTION.
    ChangesByTable take_changes();

  private:
    /// Rolls back the changes at the current savepoint depth and deeper.
    void undo();

    CountTable& node_;
    const Oid database_;
    std::size_t depth_ = 0;                                  // number of open savepoints
    boost::container::flat_map<Oid, WrittenCounts> undone_;  // writes that were rolled back
    boost::container::flat_map<Oid, Counts> calls_;
    // Keyed by savepoint depth and table
    boost::container::flat_map<std::pair<std::size_t, Oid>, TableChanges> effects_;
};

}  // namespace aerolith
