#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalInsert;

/// A node of the tuple routing tree: a Route whose columns are resolved to slots, which are the non-dropped columns of
/// the root table.
struct PhysicalRoute {
    RelationPtr table;
    std::vector<ExprPtr> condition;  // selects the rows of this partition; empty or one element
    std::vector<ExprPtr> key;
    std::vector<PhysicalRoute> partitions;
    // For a leaf: the INSERT into it, without child or values
    std::shared_ptr<const PhysicalInsert> insert;
};

/// The base class of INSERT, UPDATE, DELETE and MERGE. New rows are chunks in which slot i is the table's i-th
/// non-dropped column. Checks and RETURNING read such a chunk; for UPDATE and DELETE, RETURNING sees it followed by the
/// child's slots. For MERGE, the name of the action follows those.
struct PhysicalModify : PhysicalNode {
    PhysicalModify(PlanKind kind, std::string_view verb, double row_cost)
        : PhysicalNode(kind), verb(verb), row_cost(row_cost) {}
    const std::string_view verb;
    const double row_cost;
    RelationPtr table;
    std::string alias;
    std::vector<std::int16_t> row;     // the attnum of each non-dropped column
    std::vector<std::int16_t> system;  // system columns, which RETURNING sees after `row`
    std::vector<RowCheck> checks;
    // The attnums of the columns that the statement supplies values for
    std::vector<std::int16_t> given;
    /// The generated columns, as pairs of a position in `row` and an expression over the new row's slots.
    std::vector<std::pair<std::size_t, ExprPtr>> generated;
    std::vector<ForeignKeyUse> references, referenced_by;
    std::vector<ExprPtr> returning;
    bool has_returning = false;
    /// True if RETURNING of an INSERT also sees the conflicting row and the name of the action.
    bool returns_existing = false;
    // Routes rows to partitions; see LogicalModify::route
    std::shared_ptr<const PhysicalRoute> route;
    RelationPtr root;
    std::shared_ptr<const ForeignSource> foreign;  ///< set for a foreign table
    /// The attnums of the columns whose large out-of-line values are not loaded from the old rows.
    std::vector<std::int16_t> unread;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith
