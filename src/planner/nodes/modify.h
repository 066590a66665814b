#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalInsert;

/// A Route with its columns resolved to slots, which are the non-dropped columns of the root table.
struct PhysicalRoute {
    RelationPtr table;
    std::vector<ExprPtr> condition;  // empty or one element
    std::vector<ExprPtr> key;
    std::vector<PhysicalRoute> partitions;
    std::shared_ptr<const PhysicalInsert> insert;  // has no child and no values
};

/// The base class of INSERT, UPDATE, DELETE and MERGE. New rows are chunks in which slot i is the table's i-th
/// non-dropped column. Checks and RETURNING read such a chunk; for UPDATE and DELETE, RETURNING sees it followed by the
/// child's slots.
struct PhysicalModify : PhysicalNode {
    PhysicalModify(PlanKind kind, std::string_view verb, double row_cost)
        : PhysicalNode(kind), verb(verb), row_cost(row_cost) {}
    const std::string_view verb;
    const double row_cost;
    RelationPtr table;
    std::string alias;
    std::vector<std::int16_t> row;     // attnum of each live column
    std::vector<std::int16_t> system;  // system columns, which RETURNING sees after `row`
    std::vector<RowCheck> checks;
    std::vector<std::int16_t> given;  // attnum of the columns that the statement names
    std::vector<std::pair<std::size_t, ExprPtr>>
        generated;  // position in `row`, value over the row's slots
    std::vector<ForeignKeyUse> references, referenced_by;
    std::vector<ExprPtr> returning;
    bool has_returning = false;
    std::shared_ptr<const PhysicalRoute> route;  // see LogicalModify
    RelationPtr root;
    /// The attnums of the columns whose large values are left as references in the old rows.
    std::vector<std::int16_t> unread;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith
