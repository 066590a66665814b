#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "planner/logical/operators.h"

namespace aerolith {

/// Nodes of other versions know these numbers: new ones come last.
enum class PlanKind : std::uint8_t {
    kEmpty,
    kScan,
    kVirtualScan,
    kValues,
    kSetFunction,
    kProjectSet,
    kProject,
    kFilter,
    kNestedLoopJoin,
    kHashJoin,
    kAggregate,
    kSort,
    kLimit,
    kDistinct,
    kWindow,
    kSetOperation,
    kCte,
    kCteScan,
    kRecursive,
    kLockRows,
    kInsert,
    kUpdate,
    kDelete,
    kGather,
    kExchange,
    kShippedRows,
    kMerge,
    kCommands,
    kMergeJoin,
};

/// Who runs the parts of a plan that is cut into parts.
struct WorkDivision {
    int workers = 0;  // threads beside the statement's own, on each node
    int nodes = 0;    // other nodes
    bool any() const { return workers > 0 || nodes > 0; }
};

struct PhysicalNode;
using PhysicalPtr = std::unique_ptr<PhysicalNode>;
class Explainer;
struct ExplainedNode;
struct PhysicalScan;

/// What EXPLAIN calls the slots of a node.
using SlotNames = std::vector<std::string>;

struct ScanSlot {
    const PhysicalScan* scan;
    std::uint32_t slot;
};

/// Of the plan the executor reads: immutable, shareable between sessions, with columns resolved to
/// slots (positions in the chunk an expression is evaluated over). Run-time state lives in the
/// executor's operators beside it. Costs are microseconds of one core, those of the children included.
struct PhysicalNode {
    explicit PhysicalNode(PlanKind kind) : kind(kind) {}
    virtual ~PhysicalNode() = default;

    PlanKind kind;
    std::vector<PhysicalPtr> children;
    std::vector<Type> types;        // of the output slots
    std::vector<ColumnId> columns;  // what each slot is, for building parents and for EXPLAIN
    double rows = 1;
    double startup_cost = 0;
    double cost = 0;

    const PhysicalNode& child(std::size_t i = 0) const { return *children[i]; }

    /// Its cost, the columns that it passes on, and its rows where it keeps their number. Once, when it
    /// has its fields, its children and the columns that it computes: see finish().
    virtual void derive() = 0;

    /// Fills in what EXPLAIN says of it, and adds its children.
    virtual SlotNames describe(Explainer& explainer, ExplainedNode& out) const = 0;
    /// EXPLAIN shows PostgreSQL's nodes, which are not all ours.
    enum class Shown {
        kAlone,
        kAsChild,     ///< its child stands for it
        kWithHelper,  ///< above another, which gets its notes
    };
    virtual Shown shown() const { return Shown::kAlone; }

    /// What is divided among the workers of a pipeline that ends here: the table of a scan, or the
    /// partitions of a partitioned join. Null: there is no such pipeline.
    virtual const PhysicalNode* pipeline_source() const { return nullptr; }

    /// The scan that a slot has its values from, if rows that are left out there by their value take
    /// nothing from this node's output but rows with that value (executor/joins/join_filters.h).
    virtual std::optional<ScanSlot> filterable_source(std::uint32_t) const { return std::nullopt; }

  protected:
    /// Puts them before those that it has.
    void pass_on_columns(const PhysicalNode& from);
    /// And as many rows, at what they cost.
    void pass_on_rows(const PhysicalNode& from);
    /// For a node whose first slots are `items` over its child's.
    std::optional<ScanSlot> source_of_item(const std::vector<ExprPtr>& items,
                                           std::uint32_t slot) const;
};

/// The node above these children, which follow those that it has.
template <class Node, class... Children>
std::unique_ptr<Node> finish(std::unique_ptr<Node> node, Children... children) {
    (node->children.push_back(std::move(children)), ...);
    node->derive();
    return node;
}

/// A correlated value: before the inner plan runs, `parameter` takes the value of `outer` (over the
/// outer row).
struct Correlation {
    std::uint32_t parameter = 0;
    ExprPtr outer;
};

}  // namespace aerolith
