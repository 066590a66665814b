#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "catalog/virtual_table.h"
#include "planner/logical/document_path.h"
#include "planner/logical/expr.h"

namespace aerolith {

struct ForeignSource;  // catalog/foreign_tables.h

/// An output column of an operator.
struct OutputColumn {
    ColumnId id = 0;
    std::string name;
    Type type;
};

enum class LogicalKind : std::uint8_t {
    kEmpty,  // produces one row without columns
    kScan,
    kVirtualScan,
    kValues,
    kSetFunction,  // functions in FROM
    kProjectSet,   // set-returning functions in a select list
    kProject,
    kFilter,
    kJoin,
    kAggregate,
    kWindow,
    kSort,
    kLimit,
    kDistinct,
    kSetOperation,
    kCte,  // defines a WITH query; children: its definition, the query that uses it
    kCteScan,
    kRecursive,  // a recursive UNION; children: the non-recursive term, the recursive term
    kLockRows,
    kInsert,
    kUpdate,
    kDelete,
    kMerge,
    kCommands,
    kGraphSearch,  // see graph_search.h
};

enum class JoinKind : std::uint8_t { kInner, kLeft, kRight, kFull, kSemi, kAnti };
/// Returns whether the join also returns the right rows that have no match.
inline bool keeps_unmatched_right(JoinKind kind) {
    return kind == JoinKind::kRight || kind == JoinKind::kFull;
}

enum class RowLockStrength : std::uint8_t { kKeyShare, kShare, kNoKeyUpdate, kUpdate };
enum class LockWait : std::uint8_t { kBlock, kSkip, kError };

/// A node of a logical plan: a tree of relational operators over ColumnIds. The rewrite rules modify it in place, and
/// it is then converted to a physical plan.
struct LogicalOp {
    explicit LogicalOp(LogicalKind kind) : kind(kind) {}
    virtual ~LogicalOp();
    virtual LogicalPtr clone() const = 0;

    LogicalKind kind;
    std::vector<LogicalPtr> children;

    LogicalOp& child(std::size_t i = 0) { return *children[i]; }
    const LogicalOp& child(std::size_t i = 0) const { return *children[i]; }

    /// REQUIRES: the operator is an `Op`.
    template <class Op>
    Op& as() {
        return static_cast<Op&>(*this);
    }
    template <class Op>
    const Op& as() const {
        return static_cast<const Op&>(*this);
    }
    /// Returns null if the operator is of another kind.
    template <class Op>
    const Op* try_as() const {
        return kind == Op::kKind ? &as<Op>() : nullptr;
    }

  protected:
    LogicalOp(const LogicalOp& other) : kind(other.kind) {
        for (const LogicalPtr& child : other.children) children.push_back(child->clone());
    }
};

/// The base class of the operator `Op`. Sets its kind, and implements clone() with its copy constructor.
template <class Op, LogicalKind kOwnKind, class Base = LogicalOp>
struct LogicalOpOf : Base {
    static constexpr LogicalKind kKind = kOwnKind;
    LogicalOpOf() : Base(kKind) {}
    LogicalPtr clone() const override {
        return std::make_unique<Op>(static_cast<const Op&>(*this));
    }
};

struct LogicalEmpty : LogicalOpOf<LogicalEmpty, LogicalKind::kEmpty> {};

struct ScanColumn {
    /// The attnum, which is negative for system columns. 0 (kRowKeyColumn) is the row's storage key, by which the
    /// executor finds the row again.
    std::int16_t number = 0;
    ColumnId id = 0;
    std::string name;
    Type type;
};
inline constexpr std::int16_t kRowKeyColumn = 0;

/// The bound key expressions and predicate of an index, or the expressions of a statistics object.
struct IndexExpressions {
    Oid index = kInvalidOid;
    std::vector<ExprPtr> columns;    // per index column: its expression, or null for a plain column
    std::vector<ExprPtr> predicate;  // all must hold for a row to be in the index

    IndexExpressions clone() const;
};
bool has_expressions(const IndexDescriptor& index);
/// Returns whether a foreign key could reference the column: it belongs to a unique index that is neither partial nor
/// an expression index.
bool is_key_column(const RelationDescriptor& table, std::int16_t number);

struct LogicalScan : LogicalOpOf<LogicalScan, LogicalKind::kScan> {
    LogicalScan() = default;
    LogicalScan(const LogicalScan& other);
    std::vector<IndexExpressions> index_expressions;  // for expression and partial indexes
    RelationPtr table;
    std::string alias;
    std::uint32_t repetition =
        0;  // the earlier items of FROM in the statement that have this alias
    std::vector<ScanColumn> columns;
    TableStatisticsPtr statistics;
    double stored_bytes = 0;  // the table's size, used if there are no statistics
    // The node's memory budget for column segments (cached columnar copies of rows); 0 if disabled
    double segment_bytes = 0;
    /// For a partition scanned through its parent: the partition constraint, which holds for all its rows.
    std::shared_ptr<const Expr> partition_condition;
    /// The columns that only the filter right above the scan reads.
    std::set<ColumnId> filter_columns;
    /// For each column of whose large values only parts are read: the paths to those parts.
    std::map<ColumnId, std::vector<DocumentPath>> parts;
    /// The columns whose large out-of-line values (as with TOAST) are not loaded; the scan returns references to them.
    std::set<ColumnId> unread;
    /// Set for a foreign table. ship_to_foreign_servers() replaces such a scan.
    std::shared_ptr<const ForeignSource> foreign;
};

struct LogicalVirtualScan : LogicalOpOf<LogicalVirtualScan, LogicalKind::kVirtualScan> {
    const VirtualTable* table = nullptr;
    std::string alias;
    // ScanColumn::number is the 1-based position in the system table
    std::vector<ScanColumn> columns;
};

class Variables;
namespace ast {
struct Statement;
}

/// A query with AS OF SYSTEM TIME inside another statement. It is planned at execution time, because the table
/// definitions at that timestamp are not known earlier.
struct HistoricalQuery {
    const ast::Statement* syntax = nullptr;
    std::shared_ptr<Variables> variables;  // null outside a function
    std::vector<OutputColumn> columns;
    // The query bound against the current catalog, only to derive collations; never executed
    LogicalPtr bound;
};

struct LogicalValues : LogicalOpOf<LogicalValues, LogicalKind::kValues> {
    LogicalValues() = default;
    LogicalValues(const LogicalValues& other)
        : LogicalOpOf(other), columns(other.columns), past(other.past) {
        for (const auto& row : other.rows) rows.push_back(clone_all(row));
    }
    double estimated_rows() const {
        return past ? 1000 : std::max(1.0, static_cast<double>(rows.size()));
    }
    std::vector<OutputColumn> columns;
    std::vector<std::vector<ExprPtr>> rows;
    // If set, the rows come from this AS OF SYSTEM TIME query instead of `rows`
    std::shared_ptr<const HistoricalQuery> past;
};

struct SetFunctionItem {
    const SetFunction* function = nullptr;  // null if the item is `scalar`, which yields one row
    std::vector<ExprPtr> arguments;
    ExprPtr scalar;
    std::vector<OutputColumn> columns;

    bool is_defined = false;  // true if `columns` come from a column definition list, AS t(a int)

    SetFunctionItem clone() const;
    /// Returns whether the call returns whole records, whose fields become the defined columns.
    bool unpacks_records() const;
};

/// Set-returning functions evaluated side by side, as in ROWS FROM (...); shorter results are padded with NULLs. With
/// kProjectSet, each child row is repeated for every result row.
struct LogicalSetFunction : LogicalOp {
    explicit LogicalSetFunction(LogicalKind kind = LogicalKind::kSetFunction) : LogicalOp(kind) {}
    LogicalSetFunction(const LogicalSetFunction& other);
    LogicalPtr clone() const override { return std::make_unique<LogicalSetFunction>(*this); }
    std::vector<SetFunctionItem> items;
    std::optional<OutputColumn> ordinality;
    std::string alias;
};

struct ProjectItem {
    OutputColumn column;
    ExprPtr expr;
    ProjectItem clone() const { return {column, expr->clone()}; }
};

struct LogicalProject : LogicalOpOf<LogicalProject, LogicalKind::kProject> {
    LogicalProject() = default;
    LogicalProject(const LogicalProject& other)
        : LogicalOpOf(other), items(clone_all(other.items)) {}
    std::vector<ProjectItem> items;
};

struct LogicalFilter : LogicalOpOf<LogicalFilter, LogicalKind::kFilter> {
    LogicalFilter() = default;
    LogicalFilter(const LogicalFilter& other)
        : LogicalOpOf(other),
          conditions(clone_all(other.conditions)),
          is_barrier(other.is_barrier) {}
    std::vector<ExprPtr> conditions;  // a row passes if all of these are true
    /// A security barrier for row-level security: expressions from above must not see the rows that this filter
    /// removes.
    bool is_barrier = false;
};

struct LogicalJoin : LogicalOpOf<LogicalJoin, LogicalKind::kJoin> {
    LogicalJoin() = default;
    LogicalJoin(const LogicalJoin& other)
        : LogicalOpOf(other), join(other.join), lateral(other.lateral), needed(other.needed) {
        conditions = clone_all(other.conditions);
    }
    JoinKind join = JoinKind::kInner;
    bool lateral = false;  // the right side reads columns of the left
    /// The input columns that this join or any operator above it reads. nullopt means that any may be read.
    std::optional<std::set<ColumnId>> needed;
    std::vector<ExprPtr> conditions;
};

struct AggregateItem {
    OutputColumn column;
    ExprPtr call;  // an expression of kind kAggregate, or kWindow in a LogicalWindow
    AggregateItem clone() const { return {column, call->clone()}; }
};

struct LogicalAggregate : LogicalOpOf<LogicalAggregate, LogicalKind::kAggregate> {
    LogicalAggregate() = default;
    LogicalAggregate(const LogicalAggregate& other)
        : LogicalOpOf(other),
          groups(clone_all(other.groups)),
          aggregates(clone_all(other.aggregates)),
          grouping_sets(other.grouping_sets) {}
    std::vector<ProjectItem> groups;
    std::vector<AggregateItem> aggregates;
    /// Each grouping set, as positions in `groups`. If empty, there is one set of all `groups`.
    std::vector<std::vector<std::size_t>> grouping_sets;
};

struct LogicalWindow : LogicalOpOf<LogicalWindow, LogicalKind::kWindow> {
    LogicalWindow() = default;
    LogicalWindow(const LogicalWindow& other);
    WindowSpecification window;
    std::vector<AggregateItem> calls;  // the window function calls, of kind kWindow
};

struct LogicalSort : LogicalOpOf<LogicalSort, LogicalKind::kSort> {
    LogicalSort() = default;
    LogicalSort(const LogicalSort& other) : LogicalOpOf(other), keys(clone_all(other.keys)) {}
    std::vector<SortKey> keys;
};

struct LogicalLimit : LogicalOpOf<LogicalLimit, LogicalKind::kLimit> {
    LogicalLimit() = default;
    LogicalLimit(const LogicalLimit& other) : LogicalOpOf(other), with_ties(other.with_ties) {
        if (other.limit) limit = other.limit->clone();
        if (other.offset) offset = other.offset->clone();
        for (const SortKey& key : other.ties) ties.push_back(key.clone());
    }
    ExprPtr limit, offset;  // null if the clause is absent
    bool with_ties = false;
    std::vector<SortKey> ties;
};

struct LogicalDistinct : LogicalOpOf<LogicalDistinct, LogicalKind::kDistinct> {
    LogicalDistinct() = default;
    LogicalDistinct(const LogicalDistinct& other)
        : LogicalOpOf(other), keys(clone_all(other.keys)), first_of_sorted(other.first_of_sorted) {}
    std::vector<ExprPtr> keys;
    bool first_of_sorted = false;  // DISTINCT ON: the first row of each group in the child's order
};

struct LogicalSetOperation : LogicalOpOf<LogicalSetOperation, LogicalKind::kSetOperation> {
    enum class Op : std::uint8_t { kUnion, kIntersect, kExcept } op = Op::kUnion;
    bool all = false;
    std::vector<OutputColumn> columns;
    // For each child, its columns that correspond to `columns`
    std::vector<std::vector<ColumnId>> inputs;

    bool is_append() const { return op == Op::kUnion && all; }
};

struct LogicalCte : LogicalOpOf<LogicalCte, LogicalKind::kCte> {
    std::uint32_t cte = 0;
    std::string name;
    std::vector<ColumnId> columns;  // the output columns of the WITH query's definition
    bool materialized = false;      // declared MATERIALIZED, so never inlined
};

struct LogicalCteScan : LogicalOpOf<LogicalCteScan, LogicalKind::kCteScan> {
    std::uint32_t cte = 0;
    std::string alias;
    std::vector<OutputColumn> columns;  // correspond by position to the WITH query's output columns
    double estimated_rows = 100;
};

struct LogicalRecursive : LogicalOpOf<LogicalRecursive, LogicalKind::kRecursive> {
    std::uint32_t cte = 0;  // the id of the working table, which the recursive term scans
    std::string name;
    bool all = true;
    /// Without `all`: the positions of the columns that decide whether a row is a duplicate. Empty means all columns.
    std::vector<std::size_t> compared;
    std::vector<OutputColumn> columns;
    // For each child, its columns that correspond to `columns`
    std::vector<std::vector<ColumnId>> inputs;
};

/// The rows of one relation to lock: the column that holds their key, and the columns to refresh if a concurrent
/// transaction has changed the row.
struct RowMark {
    RelationPtr table;
    std::string alias;
    ColumnId row_key = 0;
    std::vector<ScanColumn> columns;
    RowLockStrength strength = RowLockStrength::kUpdate;
    LockWait wait = LockWait::kBlock;
    /// The columns whose large out-of-line values are not loaded. For MERGE, includes those of the descendant tables.
    std::set<ColumnId> unread = {};
};

struct LogicalLockRows : LogicalOpOf<LogicalLockRows, LogicalKind::kLockRows> {
    LogicalLockRows() = default;
    LogicalLockRows(const LogicalLockRows& other)
        : LogicalOpOf(other), marks(other.marks), recheck(clone_all(other.recheck)) {}
    std::vector<RowMark> marks;
    /// The conditions that the row satisfied, re-evaluated on a newer version of it (PostgreSQL's EvalPlanQual).
    std::vector<ExprPtr> recheck;
};

/// A condition that a new row must satisfy to be written, or an existing row to be changed.
struct RowCheck {
    enum class Kind : std::uint8_t {
        kConstraint,
        kPolicy,
        kPolicyOfOldRow,  // a row-level security policy that the existing row must satisfy
        kViewOption,      // a view's WITH CHECK OPTION
        kViewOfOldRow,    // the existing row that ON CONFLICT updates must be visible in the view
        kPartition,       // the partition constraint
        kNotNull,         // NOT NULL of the column `name`, which is virtual or not validated
    };
    Kind kind = Kind::kConstraint;
    std::string name;  // the constraint's, policy's or view's name; empty for several policies
    ExprPtr condition;
    // The operations to check, as a mask of TriggerDescriptor event bits
    std::uint8_t operations = 0xff;
    /// If the role may not execute a function in the condition: the error to raise at the first row.
    std::shared_ptr<const Error> denial = nullptr;
    std::string policy_table =
        {};  // for a policy: its table, which may be an ancestor of the row's

    RowCheck clone() const {
        return {kind, name, condition->clone(), operations, denial, policy_table};
    }
};

struct AssignmentTarget {
    std::int16_t number = 0;
    ExprPtr expr;
    AssignmentTarget clone() const { return {number, clone_or_null(expr)}; }
};

/// A foreign key that a data-modifying statement must enforce. Also represents a deferrable unique key, as a key from
/// the table to itself.
struct ForeignKeyUse {
    RelationPtr table;         // the referencing table
    std::size_t position = 0;  ///< the constraint's index in `table->constraints`
    RelationPtr referenced;
    std::string table_schema, referenced_schema;

    const ConstraintDescriptor& constraint() const { return table->constraints[position]; }
};

struct ReturningClause {
    std::vector<ProjectItem> items;
    bool present = false;
    bool has_versions = false;  // the items may refer to OLD and NEW
    /// For ON CONFLICT DO UPDATE with OLD: the conflicting row before its update.
    std::vector<ScanColumn> existing;
    /// For MERGE, and with `existing`: a text column that is INSERT, UPDATE or DELETE for each row. Otherwise 0.
    ColumnId action = 0;
};

struct LogicalInsert;

/// A node of the tuple routing tree: a partitioned table or one of its partitions.
struct Route {
    RelationPtr table;
    // Set in the root: the columns that the expressions of the whole tree read
    std::vector<ScanColumn> row;
    /// The condition that selects which of the parent's rows belong to this partition. Null selects all.
    ExprPtr condition;
    std::vector<ExprPtr> key;       // the partition key, if any, for error messages
    std::vector<Route> partitions;  // set if `table` is partitioned; the default partition is last
    // For a leaf partition: the INSERT into that partition
    std::shared_ptr<const LogicalInsert> insert;
};

/// The fields common to INSERT, UPDATE, DELETE and MERGE: the target table, its columns as seen by expressions, and
/// RETURNING.
struct LogicalModify : LogicalOp {
    explicit LogicalModify(LogicalKind kind) : LogicalOp(kind) {}
    LogicalModify(const LogicalModify& other);
    RelationPtr table;
    std::string alias;
    /// The columns of the row being written, in attnum order. Checks, RETURNING and index expressions read these ids.
    std::vector<ScanColumn> row;
    std::vector<ScanColumn> system;  // system columns that RETURNING or policies read
    std::vector<RowCheck> checks;
    std::vector<std::int16_t> given;           // columns that the statement supplies values for
    std::vector<AssignmentTarget> generated;   // columns computed from the rest of the row
    std::vector<ForeignKeyUse> references;     // foreign keys and deferrable keys of the table
    std::vector<ForeignKeyUse> referenced_by;  // foreign keys to the table, including its own
    ReturningClause returning;
    bool only = false;  // ONLY was specified: child tables are not modified
    /// For a partitioned table, routes new rows. For a partition, routes rows that an update moves out of it.
    std::shared_ptr<const Route> route;
    /// The table named in the statement if it has children, otherwise null. Transition tables and error details show the
    /// children's rows with its columns.
    RelationPtr root;
    std::shared_ptr<const ForeignSource> foreign;  ///< set for a foreign table
};

/// Returns whether `root`, a LogicalModify::root, has triggers whose transition tables capture its children's rows.
inline bool captures_child_rows(const RelationPtr& root) {
    return root && std::ranges::any_of(root->triggers, &TriggerDescriptor::has_transition_table);
}

struct ConflictClause {
    enum class Action : std::uint8_t { kNone, kNothing, kUpdate } action = Action::kNone;
    std::vector<Oid> arbiters;  // the arbiter indexes; if empty with DO NOTHING, any unique index
    std::vector<ScanColumn> excluded;  // the columns of EXCLUDED, the row proposed for insertion
    std::vector<AssignmentTarget> assignments;
    ExprPtr where;
    /// Used only by the binder: the index expressions of the conflict target followed by its predicate, as conditions
    /// over LogicalModify::row. Null until they are bound.
    std::shared_ptr<LogicalFilter> target = nullptr;
};

struct LogicalInsert : LogicalOpOf<LogicalInsert, LogicalKind::kInsert, LogicalModify> {
    LogicalInsert() = default;
    LogicalInsert(const LogicalInsert& other);
    /// The value of each non-dropped column of the table, as an expression over the child's columns.
    std::vector<AssignmentTarget> values;
    ConflictClause conflict;
};

struct LogicalUpdate : LogicalOpOf<LogicalUpdate, LogicalKind::kUpdate, LogicalModify> {
    LogicalUpdate() = default;
    LogicalUpdate(const LogicalUpdate& other);
    /// The key and columns of the target's old row, as produced by the child.
    RowMark mark;
    std::vector<AssignmentTarget> assignments;
    std::vector<ExprPtr> recheck;
};

struct LogicalDelete : LogicalOpOf<LogicalDelete, LogicalKind::kDelete, LogicalModify> {
    LogicalDelete() = default;
    LogicalDelete(const LogicalDelete& other);
    RowMark mark;
    std::vector<ExprPtr> recheck;
};

/// A WHEN [NOT] MATCHED clause. Each row takes the first clause whose condition it satisfies.
struct MergeAction {
    enum class Kind : std::uint8_t { kNothing, kInsert, kUpdate, kDelete } kind = Kind::kNothing;
    bool matched = false;    // applies to an existing row of the target
    bool by_source = false;  // NOT MATCHED BY SOURCE, which implies `matched`
    ExprPtr condition;       // the AND condition of the WHEN clause; null if there is none
    /// The new values, as expressions over the child's columns: for UPDATE the assigned columns, for INSERT all
    /// columns.
    std::vector<AssignmentTarget> values;
};

/// MERGE. The child joins the source to the target. For source rows without a match, the columns of `mark` are NULL.
struct LogicalMerge : LogicalOpOf<LogicalMerge, LogicalKind::kMerge, LogicalModify> {
    LogicalMerge() = default;
    LogicalMerge(const LogicalMerge& other);
    RowMark mark;
    std::vector<MergeAction> actions;
    // The ON condition, re-evaluated if the target row was concurrently updated
    std::vector<ExprPtr> recheck;
    /// Both are empty without a BY SOURCE clause. `has_source` holds for the joined rows that have a source row.
    /// `rejoin` has the ON condition instead of `recheck`, because a target row that fails it still has actions.
    std::vector<ExprPtr> has_source, rejoin;
    /// One entry per partition or inheritance child of the table, with that table's row mark, columns and checks.
    std::vector<std::shared_ptr<const LogicalMerge>> members;
};

/// The statements that rewrite rules (CREATE RULE) produced from one statement. Each child runs to completion and sees
/// the effects of the earlier ones.
struct LogicalCommands : LogicalOpOf<LogicalCommands, LogicalKind::kCommands> {
    std::optional<std::size_t> counted;    // the child whose row count the command tag reports
    std::optional<std::size_t> returning;  // the child whose rows are the result
};

/// Returns whether the operator inserts, updates or deletes rows.
inline bool is_modify(LogicalKind kind) {
    return kind == LogicalKind::kInsert || kind == LogicalKind::kUpdate ||
           kind == LogicalKind::kDelete || kind == LogicalKind::kMerge;
}

/// Returns the IDs of the operator's output columns, in order.
std::vector<ColumnId> output_columns(const LogicalOp& op);
std::set<ColumnId> output_column_set(const LogicalOp& op);
/// Returns the operator's output columns with their names and types, in order.
std::vector<OutputColumn> typed_output_columns(const LogicalOp& op);
/// Calls `visit(ExprPtr&)` for each expression directly in this operator.
void for_each_expr(LogicalOp& op, const std::function<void(ExprPtr&)>& visit);
void for_each_expr(const LogicalOp& op, const std::function<void(const Expr&)>& visit);
/// Calls `visit` for each node of the expressions directly in this operator, as walk() does.
void for_each_node(const LogicalOp& op, const std::function<void(const Expr&)>& visit);
/// Calls `visit` for the plan of each subquery in the expressions directly in this operator.
void for_each_subquery(const LogicalOp& op, const std::function<void(const LogicalOp&)>& visit);

/// Calls `visit` for each node of the given kind in the tree, including subqueries. `visit` may replace the node. The
/// plans of subqueries are copied first, because other plans may share them.
void rewrite_nodes(LogicalOp& plan, ExprKind kind, const std::function<void(ExprPtr&)>& visit);

/// Replaces the references to the columns of `items` by copies of the items' expressions.
void substitute_items(ExprPtr& expr, const std::vector<ProjectItem>& items);
/// Does the same in the whole tree, including subqueries.
void substitute_items(LogicalOp& plan, const std::vector<ProjectItem>& items);

/// Returns whether the tree has an operator of one of these kinds. Does not inspect subqueries.
bool contains_operator(const LogicalOp& op, std::initializer_list<LogicalKind> kinds);
/// Returns the columns that the tree reads but does not produce, that is, its outer references.
std::set<ColumnId> free_columns(const LogicalOp& op);

/// Returns whether the tree, including its subqueries, scans any of the WITH queries `ctes`.
bool reads_cte(const LogicalOp& op, const std::set<std::uint32_t>& ctes);

/// Returns the number of references to a WITH query. A reference that may run repeatedly (in a subquery or a recursive
/// term) counts as more than one.
std::size_t count_cte_references(const LogicalOp& op, std::uint32_t cte);

/// Returns whether the tree can safely run any number of times: it writes nothing, locks nothing and calls no volatile
/// function.
bool is_repeatable(const LogicalOp& op);
/// Returns whether evaluating the expression twice in a statement produces the same value and has no side effects.
bool is_repeatable(const Expr& expr);

/// Returns whether the tree inserts, updates or deletes rows. Does not inspect expressions or their subqueries.
bool changes_data(const LogicalOp& op);

/// The maximum depth of a plan. A deeper plan would overflow a statement's stack.
inline constexpr std::size_t kMaxPlanDepth = 2000;
bool deeper_than(const LogicalOp& plan, std::size_t levels);

}  // namespace aerolith
