#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "parser/ast/select.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// A column of a range table entry.
struct ScopeColumn {
    std::string name;
    ColumnId id = 0;
    Type type;
    /// Index of the column's table in Scope::tables.
    std::size_t table = 0;
    bool in_star = true;  // false if `*` does not include it
    /// The column's current name in the catalog, ignoring any column alias. May be empty if it equals `name`.
    std::string catalog_name = {};
    bool is_aliased = false;
    /// The value of a computed JOIN USING column that is referenced through the join's alias. If set, `id` is not a
    /// column of the plan.
    std::shared_ptr<const Expr> value = nullptr;

    /// Returns the expression for a reference to this column at `location`.
    ExprPtr reference(int location = -1) const;
    /// Returns whether the column was added after the view or other stored definition being bound was created.
    bool is_added() const { return name.empty(); }
    const std::string& unaliased_name() const { return catalog_name.empty() ? name : catalog_name; }
};

/// A range table entry: a FROM item whose columns can be referenced as `alias.column`.
struct ScopeTable {
    std::string alias;
    std::string schema;        // set if the table has no alias, to resolve schema.table.column
    RelationPtr relation;      // null unless the entry is an ordinary table with stored rows
    Oid source = kInvalidOid;  // OID of the table, system table or view
    Oid row_type = type_oid::kRecord;  // set for a function that returns a composite type
    LogicalScan* scan = nullptr;       // owned by the plan being built
    LogicalFilter* barrier = nullptr;  // row-level security filter above the scan, if any
    // The list to which referenced system columns are appended; owned by the plan
    std::vector<ScanColumn>* system = nullptr;
    /// Used instead of `scan` for a table that is read together with its partitions or inheritance children.
    struct Family {
        std::vector<ScanColumn> columns;  // the parent's columns and the system columns
        // One per scanned table of the hierarchy, if rows are to be locked
        std::vector<RowMark> marks;
    };
    std::shared_ptr<Family> family;
    std::vector<ScopeColumn> columns;
    /// The positions of columns dropped since the view or other stored definition being bound was created. They still
    /// count when matching a list of column aliases.
    std::set<std::size_t> dropped;
    bool visible = true;  // false inside a join that has an alias
    // A function in FROM; if it has one column, that is its whole-row value
    bool is_function = false;
    bool is_view = false;        // a view has no system columns
    bool is_join_alias = false;  // the alias of a join; used for error messages
    // True for the UPDATE or DELETE target while FROM, which must not reference it, is bound
    bool unreachable = false;
    bool recursive_reference = false;  // the working table of WITH RECURSIVE
    bool is_cte = false;               // a reference to a WITH query
    bool nullable = false;             // on the nullable side of an outer join
    const LogicalOp* plan = nullptr;   // the operator that produces its rows
    // The pointer in the parent join that owns `plan`; null if not joined yet
    LogicalPtr* place = nullptr;

    // OLD or NEW in RETURNING, whose system columns must be qualified
    bool is_row_version = false;
    /// In RETURNING: the condition under which the row exists. Null if it always does.
    std::shared_ptr<const Expr> presence = nullptr;

    /// Returns an expression that is `value` where `presence` holds, and NULL elsewhere.
    ExprPtr if_present(ExprPtr value) const;
    bool has_system_columns() const { return source != kInvalidOid && !is_view; }
    /// Returns the table columns that the plan reads for this entry. REQUIRES: `relation` is not null.
    const std::vector<ScanColumn>& stored_columns() const {
        return scan ? scan->columns : family->columns;
    }
    /// Returns the marker column that is NULL where an outer join found no matching row, or 0 if no marker has been
    /// requested.
    ColumnId existence_mark() const;
    /// Returns whether column `id` belongs to this entry, including columns that have no visible name.
    bool owns(ColumnId id) const;
};

Error ambiguous_column(std::string_view name, int location);

/// Returns the error for a reference to a table that is in the same FROM clause but cannot be referenced from this part
/// of the query.
Error not_reachable(std::string_view alias, int location,
                    SqlState state = SqlState::kUndefinedTable);

/// The names visible at one query level. Unqualified names are looked up in `visible`, which includes the merged
/// columns of JOIN USING.
class Scope {
  public:
    explicit Scope(const Scope* parent = nullptr) : parent(parent) {}

    const Scope* parent;
    /// Tables of the same FROM clause that cannot be referenced from here. Used only for error messages.
    const Scope* beside = nullptr;
    bool lacks_lateral = false;  // LATERAL would make the tables of `beside` visible
    std::vector<ScopeTable> tables;
    /// Index of the first table to check for a duplicate alias when a table is added. Inside a join that has an alias,
    /// this excludes the tables outside the join.
    std::size_t first_conflicting_table = 0;
    ast::List<ast::WindowDefinition> windows;  // the WINDOW clause
    // FOR UPDATE / SHARE clauses, including inherited ones
    std::vector<ast::LockingClause> locking;
    /// Aggregates that appear in subqueries but belong to this query level, because they reference only its columns.
    mutable std::vector<AggregateItem> inner_aggregates;
    /// The clause of this query that contains the subquery currently being bound.
    mutable ExprPlace subquery_place = ExprPlace::kFromSubquery;

    /// A subquery of the select list or GROUP BY, kept so that a later clause that repeats it can reuse it.
    struct Subquery {
        std::size_t text_hash;
        bool is_grouped;
        LogicalPtr plan;
        std::vector<OutputColumn> columns;
        std::shared_ptr<const QueryRecord> record;
    };
    mutable std::vector<Subquery> subqueries;
    bool keeps_subqueries = false;
    ColumnId merge_action = 0;  // in RETURNING of MERGE: the column that MERGE_ACTION() reads
    /// If set, binds the functions that a FromItem defines for its own expressions. Returns null for any other call.
    std::function<Result<ExprPtr>(const ast::FunctionCall&)> bind_own_call;

    /// Appends the tables and the visible columns of `other`.
    void append(const Scope& other);

    /// Returns whether column `id` belongs to one of this scope's tables or inner aggregates.
    bool owns(ColumnId id) const;

    /// A column that an unqualified name or `*` can reference. `visible` lists them in order; JOIN USING merges some
    /// table columns and hides the originals.
    struct Visible {
        std::string name;
        // A column reference, or the COALESCE of both sides' columns for FULL JOIN USING
        ExprPtr expr;
        bool in_star = true;
        // True for the placeholder of a dropped column; see ScopeTable::dropped
        bool is_dropped = false;
        Visible clone() const { return {name, expr->clone(), in_star, is_dropped}; }
    };
    std::vector<Visible> visible;

    struct Found {
        ExprPtr expr;
        int levels_up = 0;
    };
    /// Looks up an unqualified column name in this scope and then in its parents. `expr` is null if there is no match.
    /// Fails with 42702 if the name is ambiguous.
    Result<Found> find_column(std::string_view name, int location) const;
    struct FoundTable {
        const ScopeTable* table = nullptr;
        int levels_up = 0;
    };
    /// Returns the innermost table that can provide the system column `name`; `table` is null if there is none. Fails
    /// with 42702 if one level has several.
    Result<FoundTable> find_system_columns(std::string_view name, int location) const;
    /// Looks up a table by alias in this scope and then in its parents. `table` is null if there is no match. Fails
    /// with 42P09 if the alias is ambiguous.
    Result<FoundTable> find_table(std::string_view schema, std::string_view alias,
                                  int location) const;
};

}  // namespace aerolith
