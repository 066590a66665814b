#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "catalog/virtual_table.h"
#include "planner/logical/expr.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// The plan the executor reads: immutable, shareable between sessions, with columns resolved to
/// slots (positions in the chunk an expression is evaluated over). Run-time state lives in the
/// executor's operators beside it. Nodes of other versions know the numbers of the kinds: new ones
/// come last.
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
    double width = 8;

    const PhysicalNode& child(std::size_t i = 0) const { return *children[i]; }
};

/// A correlated value: before the inner plan runs, `parameter` takes the value of `outer` (over the
/// outer row).
struct Correlation {
    std::uint32_t parameter = 0;
    ExprPtr outer;
};

struct PhysicalSubquery {
    SubqueryKind kind = SubqueryKind::kScalar;
    std::uint32_t number = 0;  // for EXPLAIN
    PhysicalPtr plan;
    std::vector<Correlation> correlations;
    /// Reads nothing of any outer row: one run serves the statement.
    bool constant = false;
    /// ANY / ALL: over the outer row's slots, `outer_width` of them, followed by the subquery's.
    ExprPtr comparison;
    std::uint32_t outer_width = 0;
    /// Uncorrelated `left = ANY (subquery)` without volatile parts: a hash of the results serves
    /// all rows.
    bool hashable = false;
    std::vector<ExprPtr> hash_keys;  // over the outer row
};

struct PhysicalEmpty : PhysicalNode {
    PhysicalEmpty() : PhysicalNode(PlanKind::kEmpty) {}
};

/// Bounds of a scan in index order: equal values for a prefix of the index's columns, then a range
/// of the next. Expressions have no slots: constants, parameters and stable functions of them.
struct IndexRange {
    /// All that follows is of the columns behind the first, for each value of that (a skip scan). It may
    /// then name more rows than it stands for.
    bool skips_first = false;
    std::vector<ExprPtr> equal;
    /// The last of `equal` is an array whose elements are looked up one after another.
    bool last_is_array = false;
    ExprPtr low, high;
    bool low_inclusive = true, high_inclusive = true;
    bool next_is_null = false;   // IS NULL on the column after the prefix
    bool next_not_null = false;  // a range ends before (or starts after) the NULLs
};

/// Behind so many values of the first column a skip scan reads on without skipping.
inline constexpr std::size_t kMostSkips = 4096;

struct BitmapSearch;  // row_search.h

struct PhysicalScan : PhysicalNode {
    PhysicalScan() : PhysicalNode(PlanKind::kScan) {}
    RelationPtr table;
    std::string alias;
    const IndexDescriptor* index = nullptr;  // null: the table's own key order; points into `table`
    IndexRange range;
    std::shared_ptr<const BitmapSearch> search;  // in the place of both
    bool unique_lookup = false;                  // at most one row: a get, no iterator
    bool by_place = false;                       // `range.equal` is a ctid, or an array of them
    bool reverse = false;
    bool index_only = false;                // the entries have the output. Fragments do without it
    std::vector<std::int16_t> output;       // per slot: attnum, system columns too, kRowKeyColumn
    std::vector<ExprPtr> filter;            // over the output slots
    std::vector<ExprPtr> index_conditions;  // for EXPLAIN: what the range stands for
    double scanned_rows = 0;                // those the filter sees
    double scanned_bytes = 0;
    ExprPtr gate;  // see LogicalScan
    /// By slot: all that need be read of a large document. Fragments do without it.
    std::map<std::size_t, std::vector<DocumentPath>> parts;

    /// What EXPLAIN calls an index scan, unless it has a search or goes by place.
    bool uses_index() const {
        return index || reverse || !range.equal.empty() || range.low || range.high ||
               range.next_is_null;
    }
};

struct PhysicalVirtualScan : PhysicalNode {
    PhysicalVirtualScan() : PhysicalNode(PlanKind::kVirtualScan) {}
    const VirtualTable* table = nullptr;
    std::string alias;
    std::vector<std::int16_t> output;  // 1-based positions
    std::vector<ExprPtr> filter;
};

struct PhysicalValues : PhysicalNode {
    PhysicalValues() : PhysicalNode(PlanKind::kValues) {}
    std::vector<std::vector<ExprPtr>> tuples;
    bool from_copy = false;                 // rows come from the COPY stream of the session
    std::shared_ptr<const PastQuery> past;  // or from this
};

struct PhysicalSetFunction : PhysicalNode {
    explicit PhysicalSetFunction(PlanKind kind = PlanKind::kProjectSet) : PhysicalNode(kind) {}
    /// One function that is called for many rows of the child at once.
    bool is_batched() const {
        return !children.empty() && items.size() == 1 && items[0].function &&
               items[0].function->spec->open_batch && !ordinality &&
               std::ranges::none_of(items[0].arguments, [](const ExprPtr& argument) {
                   return volatility_of(*argument) == Volatility::kVolatile;
               });
    }
    std::vector<SetFunctionItem> items;
    bool ordinality = false;
    std::string alias;
};

struct PhysicalProject : PhysicalNode {
    PhysicalProject() : PhysicalNode(PlanKind::kProject) {}
    std::vector<ExprPtr> exprs;
};

struct PhysicalFilter : PhysicalNode {
    PhysicalFilter() : PhysicalNode(PlanKind::kFilter) {}
    std::vector<ExprPtr> conditions;
};

/// Runs the right child once per left row when it is correlated, else loops over its materialised
/// rows. kInner, kLeft, kSemi, kAnti.
struct PhysicalNestedLoopJoin : PhysicalNode {
    PhysicalNestedLoopJoin() : PhysicalNode(PlanKind::kNestedLoopJoin) {}
    JoinKind join = JoinKind::kInner;
    std::vector<Correlation> correlations;
    std::vector<ExprPtr> conditions;  // over left slots followed by right slots
};

/// Builds a hash table of the right child. All kinds; kRight and kFull emit unmatched right rows at
/// the end.
struct PhysicalHashJoin : PhysicalNode {
    PhysicalHashJoin() : PhysicalNode(PlanKind::kHashJoin) {}
    JoinKind join = JoinKind::kInner;
    std::vector<ExprPtr> left_keys, right_keys;  // over each side's slots
    std::vector<Oid> key_types;       // what each pair is compared as: the wider type of two
    std::vector<ExprPtr> conditions;  // the rest, over left slots followed by right slots
    /// The left side runs first and is kept, so that its keys can filter the right one. Not of
    /// kRight and kFull, nor in a pipeline.
    bool left_first = false;
};

/// Both sides come in the ascending order of their key. The right one is a scan, which runs once for
/// each chunk of the left one: from its first key to its last, which are correlation parameters.
/// kInner, kLeft, kSemi, kAnti.
struct PhysicalMergeJoin : PhysicalNode {
    PhysicalMergeJoin() : PhysicalNode(PlanKind::kMergeJoin) {}
    JoinKind join = JoinKind::kInner;
    std::uint32_t left_key = 0, right_key = 0;  // slots
    Oid key_type = kInvalidOid;                 // as of a hash join
    std::uint32_t first_key = 0, last_key = 0;
    std::vector<ExprPtr> conditions;  // the rest, over left slots followed by right slots
};

/// Divides the child's rows by the hash of their keys, for whoever joins a partition of them.
struct PhysicalExchange : PhysicalNode {
    PhysicalExchange() : PhysicalNode(PlanKind::kExchange) {}
    std::vector<ExprPtr> keys;
    std::vector<Oid> key_types;  // as of the join
};

/// In a fragment that another node runs: rows that come from elsewhere, such as the right side of a
/// join.
struct PhysicalShippedRows : PhysicalNode {
    PhysicalShippedRows() : PhysicalNode(PlanKind::kShippedRows) {}
    std::uint32_t number = 0;  // among those of the fragment
};

/// Whether its sides are divided by key, so that each partition is joined by itself.
inline bool is_partitioned(const PhysicalHashJoin& join) {
    return join.child().kind == PlanKind::kExchange || join.child().kind == PlanKind::kShippedRows;
}

struct PhysicalAggregate : PhysicalNode {
    PhysicalAggregate() : PhysicalNode(PlanKind::kAggregate) {}
    std::vector<ExprPtr> groups;
    std::vector<ExprPtr> aggregates;  // kAggregate
    WorkDivision division;  // as of a gather: each part is aggregated, the results are combined
};

/// The child's rows come sorted by partition, then order; the values of `calls` go behind its
/// slots.
struct PhysicalWindow : PhysicalNode {
    PhysicalWindow() : PhysicalNode(PlanKind::kWindow) {}
    WindowSpecification window;
    std::vector<ExprPtr> calls;  // kWindow
};

/// Runs its child on several threads and nodes, each over parts of the table the child's first scan
/// reads; rows come in the order of the parts.
struct PhysicalGather : PhysicalNode {
    PhysicalGather() : PhysicalNode(PlanKind::kGather) {}
    WorkDivision division;
};

struct PhysicalSort : PhysicalNode {
    PhysicalSort() : PhysicalNode(PlanKind::kSort) {}
    std::vector<SortKey> keys;
    /// Top-N: limit + offset of the operator above, evaluated before the sort starts.
    ExprPtr limit, offset;
    WorkDivision division;  // as of a gather: each thread sorts its part, the parts are merged
};

struct PhysicalLimit : PhysicalNode {
    PhysicalLimit() : PhysicalNode(PlanKind::kLimit) {}
    ExprPtr limit, offset;
    bool with_ties = false;
    std::vector<ExprPtr> ties;
};

struct PhysicalDistinct : PhysicalNode {
    PhysicalDistinct() : PhysicalNode(PlanKind::kDistinct) {}
    std::vector<ExprPtr> keys;  // the first row of each key passes
    bool sorted = false;        // rows of one key come together
};

struct PhysicalSetOperation : PhysicalNode {
    PhysicalSetOperation() : PhysicalNode(PlanKind::kSetOperation) {}
    LogicalSetOperation::Op op = LogicalSetOperation::Op::kUnion;
    bool all = false;
    std::vector<std::vector<std::uint32_t>> inputs;  // per child, slots that feed the output
    bool changes_data = false;                       // all children run though nobody reads them
};

struct PhysicalCte : PhysicalNode {
    PhysicalCte() : PhysicalNode(PlanKind::kCte) {}
    std::uint32_t cte = 0;
    std::string name;
    bool changes_data = false;  // runs though nobody reads it
};

struct PhysicalCteScan : PhysicalNode {
    PhysicalCteScan() : PhysicalNode(PlanKind::kCteScan) {}
    std::uint32_t cte = 0;
    std::string alias;
    std::vector<std::uint32_t> output;  // positions in the definition's output
    std::vector<std::string> names;     // of these, for EXPLAIN
    bool is_only_reader = false;        // and reads once: nothing needs to be kept
};

/// UNION [ALL] of the first child's rows and those of the second, run again over each round's new
/// rows.
struct PhysicalRecursive : PhysicalNode {
    PhysicalRecursive() : PhysicalNode(PlanKind::kRecursive) {}
    std::uint32_t cte = 0;  // the working table
    bool all = true;
    std::vector<std::vector<std::uint32_t>> inputs;  // per child, slots that feed the output
};

struct PhysicalRowMark {
    RelationPtr table;
    std::uint32_t row_key_slot = 0;
    /// Slots holding the table's columns, with their attnum: refreshed when a newer version is
    /// found.
    std::vector<std::pair<std::uint32_t, std::int16_t>> slots;
    RowLockStrength strength = RowLockStrength::kUpdate;
    LockWait wait = LockWait::kBlock;
};

struct PhysicalLockRows : PhysicalNode {
    PhysicalLockRows() : PhysicalNode(PlanKind::kLockRows) {}
    std::vector<PhysicalRowMark> marks;
    std::vector<ExprPtr> recheck;
};

/// Shared by the four: new rows are chunks whose slot i is the i-th live column of the table;
/// checks and RETURNING read such a chunk. For UPDATE and DELETE, RETURNING sees it followed by the
/// child's slots.
struct PhysicalInsert;

/// See Route. Slots are the live columns of the first table.
struct PhysicalRoute {
    RelationPtr table;
    std::vector<ExprPtr> condition;  // one or none
    std::vector<ExprPtr> key;
    std::vector<PhysicalRoute> partitions;
    std::shared_ptr<const PhysicalInsert> insert;  // has no child and no values
};

struct PhysicalModify : PhysicalNode {
    explicit PhysicalModify(PlanKind kind) : PhysicalNode(kind) {}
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
};

struct PhysicalInsert : PhysicalModify {
    PhysicalInsert() : PhysicalModify(PlanKind::kInsert) {}
    std::vector<ExprPtr> values;  // per live column, over the child's slots
    ConflictClause::Action conflict = ConflictClause::Action::kNone;
    std::vector<Oid> arbiters;
    /// DO UPDATE: over the existing row's slots followed by the proposed row's.
    std::vector<std::pair<std::size_t, ExprPtr>> conflict_assignments;  // position in `row`, value
    ExprPtr conflict_where;
};

struct PhysicalUpdate : PhysicalModify {
    PhysicalUpdate() : PhysicalModify(PlanKind::kUpdate) {}
    PhysicalRowMark mark;
    std::vector<std::pair<std::size_t, ExprPtr>>
        assignments;  // position in `row`, value over the child's slots
    std::vector<ExprPtr> recheck;
};

struct PhysicalDelete : PhysicalModify {
    PhysicalDelete() : PhysicalModify(PlanKind::kDelete) {}
    PhysicalRowMark mark;
    std::vector<ExprPtr> recheck;
};

struct PhysicalMergeAction {
    MergeAction::Kind kind = MergeAction::Kind::kNothing;
    bool matched = false;
    std::vector<ExprPtr> condition;  // one or none
    std::vector<std::pair<std::size_t, ExprPtr>>
        values;  // position in `row`, value over the child's slots
};

struct PhysicalMerge : PhysicalModify {
    PhysicalMerge() : PhysicalModify(PlanKind::kMerge) {}
    PhysicalRowMark mark;
    std::vector<PhysicalMergeAction> actions;
    std::vector<std::unique_ptr<PhysicalMerge>> members;  // without children: they get its rows
    std::vector<ExprPtr> recheck;
};

/// See LogicalCommands.
struct PhysicalCommands : PhysicalNode {
    PhysicalCommands() : PhysicalNode(PlanKind::kCommands) {}
    std::optional<std::size_t> counted, returning;
};

/// A planned statement, kept by the plan cache.
struct PhysicalPlan {
    PhysicalPtr root;
    std::uint32_t correlation_count = 0;  // correlation parameters used anywhere
    bool read_only = true;
    bool in_turn = false;     // rows pass one by one, see needs_row_turns()
    std::vector<Oid> tables;  // that it works with
    /// What a constant expression failed with: to be raised before the plan runs, and before its
    /// columns are told.
    std::optional<Error> constant_error;
};

using PhysicalPlanPtr = std::shared_ptr<const PhysicalPlan>;

}  // namespace aerolith
