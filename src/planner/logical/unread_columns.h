#pragma once

#include "planner/logical/operators.h"

namespace aerolith {

/// Determines which old column values a data-modifying statement needs, so that large out-of-line values of the other
/// columns need not be loaded. A value is needed by an expression of the statement, a check, a policy, a recomputed
/// generated column, an index, a key, a foreign key or a trigger. The executor loads a skipped value on demand for an
/// error detail, or if the row moves to another partition.
class RequiredValues {
  public:
    /// `change` is an UPDATE, DELETE or MERGE, or an INSERT with ON CONFLICT DO UPDATE. It must outlive this object.
    explicit RequiredValues(const LogicalModify& change);

    /// Adds the checks and generated columns of a partition or child table that the statement also modifies.
    void add_table(const LogicalModify& table);

    /// Returns whether the modification's expressions need the old value of the column `name`, whose ID in the old row
    /// is `old_id`.
    bool by_expressions(const std::string& name, ColumnId old_id) const;
    /// Returns whether a table's indexes, keys or triggers need the old value of `column`. `scan` provides the bound
    /// index expressions; if it is null, every index expression counts as reading all columns.
    bool by_table(const RelationDescriptor& table, const ScanColumn& column,
                  const LogicalScan* scan) const;

  private:
    void add_assignments(const std::vector<AssignmentTarget>& assignments);

    const LogicalModify& change_;
    std::uint8_t events_ = 0;  // a mask of TriggerDescriptor events
    std::set<ColumnId> read_from_old_, read_from_new_;
    // The column ids of the written row, by column name
    std::multimap<std::string, ColumnId> row_ids_;
    /// The number of SET lists, and for each column name the number of lists that assign it.
    std::size_t set_lists_ = 0;
    std::map<std::string, std::size_t> assignments_;
};

/// Returns the attnums of the columns of `table` that ON CONFLICT DO UPDATE need not read. `table` is
/// `insert` itself or the insert into one of its partitions.
std::vector<std::int16_t> unread_on_conflict(const LogicalInsert& insert,
                                             const LogicalInsert& table);

}  // namespace aerolith
