#pragma once

#include "planner/nodes/node.h"

namespace aerolith {

struct PhysicalInsert;

/// See Route. Slots are the live columns of the first table.
struct PhysicalRoute {
    RelationPtr table;
    std::vector<ExprPtr> condition;  // one or none
    std::vector<ExprPtr> key;
    std::vector<PhysicalRoute> partitions;
    std::shared_ptr<const PhysicalInsert> insert;  // has no child and no values
};

/// Shared by the four: new rows are chunks whose slot i is the i-th live column of the table;
/// checks and RETURNING read such a chunk. For UPDATE and DELETE, RETURNING sees it followed by the
/// child's slots.
struct PhysicalModify : PhysicalNode {
    PhysicalModify(PlanKind kind, std::string_view verb, double row_cost)
        : PhysicalNode(kind), verb(verb), row_cost(row_cost) {}
    const std::string_view verb;
    const double row_cost;
    RelationPtr table;
    std::string alias;
    std::vector<std::int16_t> row;     // attnum of each live column
    std::vector<std::int16_t> system;  // of system columns, which RETURNING sees behind them
    std::vector<RowCheck> checks;
    std::vector<std::int16_t> given;  // attnum of the columns that the statement names
    std::vector<std::pair<std::size_t, ExprPtr>>
        generated;  // position in `row`, value over the row's slots
    std::vector<ForeignKeyUse> references, referenced_by;
    std::vector<ExprPtr> returning;
    bool has_returning = false;
    std::shared_ptr<const PhysicalRoute> route;  // see LogicalModify
    RelationPtr root;
    /// The attnums of the columns in which old rows have references to large values.
    std::vector<std::int16_t> unread;

    void derive() override;
    SlotNames describe(Explainer& explainer, ExplainedNode& out) const override;
};

}  // namespace aerolith
