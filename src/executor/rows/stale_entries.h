#pragma once

#include <optional>
#include <string>
#include <unordered_map>

#include "executor/rows/index_writer.h"

namespace aerolith {

/// Returns true if the stored expression `tree`, which may be null, can yield a different result for an unchanged row.
/// A user-defined function can be declared IMMUTABLE and still depend on a setting, a table, an enum label or another
/// function; a whole-row value changes with the table's columns.
bool may_change_result(const StoredTree& tree);
/// Returns true if may_change_result() holds for any key expression of the index.
bool keys_may_change(const IndexDescriptor& index);

/// Finds the entry of a row in an ordered index when the index expressions no longer compute the
/// key under which it was stored. The first call reads the whole index and keeps its keys in memory,
/// so a statement that changes many such rows scans it once.
class StaleEntries {
  public:
    StaleEntries(const IndexedTable& table, const IndexDescriptor& index)
        : table_(table), index_(index) {}

    /// Returns the key of the entry that points to the row, or an empty string if there is none.
    /// REQUIRES: the row is locked, and the current command has not changed its entry.
    Result<std::string> find(std::string_view row_key);

  private:
    Status load();

    const IndexedTable table_;
    const IndexDescriptor& index_;
    std::optional<Snapshot> loaded_at_;
    std::unordered_map<std::string, std::string> entries_;  // by the key of their row
};

}  // namespace aerolith
