#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "planner/logical/operators.h"

namespace aerolith {

/// The type of a plan node. The values are sent to cluster nodes that may run another server version, so add new kinds
/// at the end.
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
    kGraphSearch,
};

/// The degree of parallelism of a plan whose input is split into ranges.
struct Parallelism {
    int workers = 0;  // threads per node, in addition to the statement's own
    int nodes = 0;    // other cluster nodes
    /// Instead of the above: each key range runs once, at a node that stores it, so that fewer rows cross the network.
    bool is_pushed_down = false;
    bool any() const { return workers > 0 || nodes > 0 || is_pushed_down; }
};

struct PhysicalNode;
using PhysicalPtr = std::unique_ptr<PhysicalNode>;
class Explainer;
struct ExplainedNode;
struct PhysicalScan;

/// The names that EXPLAIN prints for a node's output slots.
using SlotNames = std::vector<std::string>;

struct ScanSlot {
    const PhysicalScan* scan;
    std::uint32_t slot;
};

/// A node of the physical plan that the executor runs. Immutable once built and shareable between sessions; run-time
/// state lives in the executor's operators. Columns are resolved to slots, which are positions in the input chunk.
/// Costs are in microseconds of one core and include the children's costs.
struct PhysicalNode {
    explicit PhysicalNode(PlanKind kind) : kind(kind) {}
    virtual ~PhysicalNode() = default;

    PlanKind kind;
    std::vector<PhysicalPtr> children;
    std::vector<Type> types;  // the type of each output column (slot)
    // The ColumnId in each output slot, for building parents and EXPLAIN
    std::vector<ColumnId> columns;
    double rows = 1;
    double startup_cost = 0;
    double cost = 0;

    const PhysicalNode& child(std::size_t i = 0) const { return *children[i]; }

    /// Computes the node's cost, the columns that it passes through and, if it preserves it, the row count. Called once
    /// by finish(), after the fields, children and computed columns are set.
    virtual void derive() = 0;

    /// Fills in the node's EXPLAIN output, adds its children, and returns the names of its output slots.
    virtual SlotNames describe(Explainer& explainer, ExplainedNode& out) const = 0;
    /// How the node appears in EXPLAIN, which shows PostgreSQL's node types rather than ours.
    enum class Shown {
        kAlone,
        kAsChild,  ///< shown as part of its child, as a filter is
        /// Shown above an extra node, such as Hash, which gets its EXPLAIN ANALYZE notes
        kWithHelper,
    };
    virtual Shown shown() const { return Shown::kAlone; }

    /// Returns the node whose input is split among the workers of a parallel pipeline that ends here: a scan or a
    /// partitioned join. Returns null if no such pipeline ends here.
    virtual const PhysicalNode* pipeline_source() const { return nullptr; }

    /// Returns the scan and scan column that the given output slot comes from, if a hash join may filter rows there by
    /// its keys (executor/filters/join_filters.h). That requires that dropping a value at the scan removes only output
    /// rows with that value. Returns nullopt otherwise.
    virtual std::optional<ScanSlot> filterable_source(std::uint32_t) const { return std::nullopt; }

  protected:
    /// Prepends the output columns of `from` to this node's.
    void pass_through_columns(const PhysicalNode& from);
    /// Like pass_through_columns(), and also copies the row count and the cost.
    void pass_through_rows(const PhysicalNode& from);
    /// Implements filterable_source() for a node whose first slots are `items`, evaluated over its child's slots.
    std::optional<ScanSlot> source_of_item(const std::vector<ExprPtr>& items,
                                           std::uint32_t slot) const;
};

inline constexpr std::uint32_t kNoSlot = UINT32_MAX;

/// Returns the position of the column, or kNoSlot.
std::uint32_t slot_of(const std::vector<ColumnId>& slots, ColumnId id);
/// Like slot_of(). REQUIRES: `slots` has the column.
std::uint32_t find_slot(const std::vector<ColumnId>& slots, ColumnId id);
ExprPtr make_slot(std::uint32_t slot, Type type);

/// Returns the approximate size in bytes of a row with these types.
double row_bytes(const std::vector<Type>& types);

/// Appends `children` to the node, calls derive() and returns the node.
template <class Node, class... Children>
std::unique_ptr<Node> finish(std::unique_ptr<Node> node, Children... children) {
    (node->children.push_back(std::move(children)), ...);
    node->derive();
    return node;
}

/// A correlated value: before the inner plan runs, `parameter` is set to `outer`, evaluated over the outer row.
struct Correlation {
    std::uint32_t parameter = 0;
    ExprPtr outer;
};

}  // namespace aerolith
