#pragma once

#include <map>
#include <set>

#include "catalog/column_masks.h"
#include "common/scoped_value.h"
#include "planner/bind/scope.h"

namespace aerolith {

class BindContext;

/// Applies column masks to a statement. The binder records each row that it takes from a table. When the statement is
/// bound, apply() replaces every reference to a masked column of those rows, so no clause needs to know of masks, and
/// the optimizer never sees a user's condition on a stored value.
class ColumnMasker {
  public:
    explicit ColumnMasker(BindContext& context) : context_(context) {}

    /// Returns the masks for the current user, and for the owners of the views that lead to `table`.
    MaskedColumns masks_of(const RelationDescriptor& table) const;
    /// Keeps the masks of the role whose privileges apply now in force after a view has replaced that role.
    void keep_reader();
    /// Returns a guard that undoes later calls of keep_reader().
    [[nodiscard]] ScopedValue<std::vector<Oid>> view_scope() { return ScopedValue(outer_readers_); }

    /// Records the row of a table's scan, and adds tableoid to the scan if the table has masks.
    void add_scan(const ScopeTable& table);
    /// Records the rows that `change` writes. `target` is its scanned table, or null for INSERT. Fails with 42501 if
    /// the change could reveal a masked value, or would replace one with its mask.
    Status add_change(const LogicalModify& change, const ScopeTable* target);
    /// Returns whether `id` is a masked column of a recorded row. An operator that names its input columns by id, or
    /// that drops the rest of the row, must read such a column through an expression and give it a new id.
    bool contains(ColumnId id) const { return rows_.contains(id); }
    /// Makes the references to `row` in `expr`, the bound form of a `policy` of the row's table, read the stored values.
    /// Conceals their errors and notices. Fails with 42501 if the role could redirect a function that receives them.
    Status read_stored(ExprPtr& expr, const BoundTree& policy,
                       const std::vector<ScanColumn>& row) const;

    /// Replaces the references to masked columns. Must precede the expansion of virtual columns. Fails with 42501 if
    /// there is such a reference and row_security is off, so that pg_dump never writes masked values.
    Status apply(LogicalOp& plan);

  private:
    struct Row {
        RelationPtr table;
        std::vector<ScanColumn> columns;
        MaskedColumns masks;
    };
    void record(Row row);
    Status apply_to_tree(LogicalOp& op);
    Status apply_to_node(ExprPtr& node);
    Result<ExprPtr> bind_value(ColumnId id, Type type);

    BindContext& context_;
    std::vector<Oid> outer_readers_;
    std::vector<Oid> masked_readers_;                      // the readers of all recorded rows
    std::map<ColumnId, std::shared_ptr<const Row>> rows_;  // by the id of each masked column
    std::set<ColumnId> nullable_;
};

}  // namespace aerolith
