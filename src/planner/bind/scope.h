#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "parser/ast/select.h"
#include "planner/bind/expr_place.h"
#include "planner/logical/operators.h"

namespace aerolith {

struct ScopeColumn {
    std::string name;
    ColumnId id = 0;
    Type type;
    /// Position in Scope::tables.
    std::size_t table = 0;
    bool in_star = true;  // false: it has to be named
    /// The name without a column alias, as the catalog has it now. May be empty if that is `name`.
    std::string catalog_name = {};
    bool is_aliased = false;
    /// For a column of a join's alias that USING computes: its value. `id` then names no column of
    /// the plan.
    std::shared_ptr<const Expr> value = nullptr;

    /// Returns the expression that a reference to the column at `location` stands for.
    ExprPtr reference(int location = -1) const;
    /// Returns whether the column was added after the stored tree that is being bound.
    bool is_added() const { return name.empty(); }
    const std::string& unaliased_name() const { return catalog_name.empty() ? name : catalog_name; }
};

/// A range table entry: what `alias.column` may name.
struct ScopeTable {
    std::string alias;
    std::string schema;                // of an unaliased relation, for schema.table.column
    RelationPtr relation;              // null unless a stored table
    Oid source = kInvalidOid;          // of a stored or system table or view
    Oid row_type = type_oid::kRecord;  // of a function that returns a composite type
    LogicalScan* scan = nullptr;       // the scan that reads it; lives in the plan being built
    LogicalFilter* barrier = nullptr;  // above the scan, where row-level security hides rows
    std::vector<ScanColumn>* system = nullptr;  // where it reads system columns, likewise
    /// Of a table that is read with its children, instead of a scan.
    struct Family {
        std::vector<ScanColumn> columns;  // the parent's and system columns
        std::vector<RowMark> marks;       // of each member, if its rows are to be locked
    };
    std::shared_ptr<Family> family;
    std::vector<ScopeColumn> columns;
    /// The positions of columns that were dropped after the stored tree that is being bound. They
    /// still count for a list of column aliases.
    std::set<std::size_t> dropped;
    bool visible = true;               // false below an aliased join
    bool of_function = false;          // of functions only: a lone column is the row
    bool of_view = false;              // a view has no system columns
    bool of_join = false;              // a join's alias, for messages
    bool unreachable = false;          // the target of UPDATE or DELETE while FROM is bound
    bool recursive_reference = false;  // the rows of the round before, in WITH RECURSIVE
    bool of_with = false;              // a reference to a WITH query
    bool nullable = false;             // an outer join may find no row of it
    const LogicalOp* plan = nullptr;   // that gives its rows
    LogicalPtr* place = nullptr;       // of the plan in the join above it; null: no join yet

    bool has_system_columns() const { return source != kInvalidOid && !of_view; }
    /// REQUIRES: it is a stored table.
    const std::vector<ScanColumn>& stored_columns() const {
        return scan ? scan->columns : family->columns;
    }
    /// The column that is NULL where an outer join found no row, once one was asked for; 0: none.
    ColumnId existence_mark() const;
    /// Whether the column is one of it, those included that no name stands for.
    bool owns(ColumnId id) const;
};

/// A table of the same FROM that may not be referenced from here.
Error not_reachable(std::string_view alias, int location,
                    SqlState state = SqlState::kUndefinedTable);

/// Names visible in one query level. Unqualified names search `merged` (columns of JOIN USING)
/// first.
class Scope {
  public:
    explicit Scope(const Scope* parent = nullptr) : parent(parent) {}

    const Scope* parent;
    /// Tables of the same FROM that may not be referenced from here: only to say so.
    const Scope* beside = nullptr;
    std::vector<ScopeTable> tables;
    /// Names of the tables before it do not stand against those of tables added: they are inside a
    /// join that has an alias.
    std::size_t first_rival = 0;
    ast::List<ast::WindowDefinition> windows;  // of the WINDOW clause
    std::vector<ast::LockingClause> locking;  // FOR UPDATE and its kin, those of queries around too
    /// Aggregates over columns of this query only, written in queries inside it.
    mutable std::vector<AggregateItem> inner_aggregates;
    /// Where the query stands that is being bound inside this one.
    mutable ExprPlace subquery_place = ExprPlace::kFromSubquery;

    /// Subqueries of its select list and of GROUP BY, which a later clause may name again.
    struct Subquery {
        std::size_t text_hash;
        bool is_grouped;
        LogicalPtr plan;
        std::vector<OutputColumn> columns;
        std::shared_ptr<const QueryRecord> record;
    };
    mutable std::vector<Subquery> subqueries;
    bool keeps_subqueries = false;

    /// Whether the column is of one of its tables.
    bool owns(ColumnId id) const;

    /// Columns an unqualified name or `*` sees, in order; JOIN USING merges and hides some of the
    /// tables'.
    struct Visible {
        std::string name;
        ExprPtr expr;  // kColumn, or COALESCE of a full join's pair
        bool in_star = true;
        bool is_dropped = false;  // see ScopeTable::dropped
        Visible clone() const { return {name, expr->clone(), in_star, is_dropped}; }
    };
    std::vector<Visible> visible;

    struct Found {
        ExprPtr expr;
        int levels_up = 0;
    };
    /// Null expr: no such column. Fails when ambiguous.
    Result<Found> find_column(std::string_view name, int location) const;
    struct FoundTable {
        const ScopeTable* table = nullptr;
        int levels_up = 0;
    };
    /// The only table of a level that has system columns; null: there is none.
    Result<FoundTable> find_system_columns(std::string_view name, int location) const;
    Result<FoundTable> find_table(std::string_view schema, std::string_view alias,
                                  int location) const;
};

}  // namespace aerolith
