#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "catalog/virtual_table.h"
#include "parser/ast/select.h"
#include "planner/logical/operators.h"

namespace aerolith {

struct ChangeRecord;
struct QueryRecord;

/// The result of binding one FROM item, for deparsing.
struct TableRecord {
    struct Column {
        ColumnId id = 0;
        std::string name;   // current name in the relation, subquery or function
        std::string alias;  // from a list of column aliases; empty if there is none
    };
    /// A merged column of JOIN USING or NATURAL JOIN.
    struct Merged {
        std::string name;
        std::set<ColumnId> columns;
        bool is_computed = false;  // may be a COALESCE or a cast rather than a plain column
    };
    std::string alias;           // the name by which the query refers to it
    Oid relation = kInvalidOid;  // stored or system relation; invalid for a WITH query
    std::vector<Column> columns;
    std::shared_ptr<const QueryRecord> query;  // set for a subquery
    std::vector<SetFunctionItem> functions;
    std::vector<ExprPtr> values;  // TABLESAMPLE arguments, or expressions of a FromItem
    std::vector<TableRecord> parts;  // the tables or variables inside a FromItem
    /// For a join: the ON condition as written. `merged` has the columns of USING or NATURAL.
    ExprPtr on;
    std::vector<Merged> merged;
};

/// A bound query in its written form, built only for deparsing. `syntax` provides the clause structure and the other
/// fields the bound expressions. The syntax tree must outlive the record.
struct QueryRecord {
    const ast::SelectStatement* syntax = nullptr;
    std::shared_ptr<const ChangeRecord> change;  // null for SELECT
    // The WITH queries, in the order of syntax->with
    std::vector<std::shared_ptr<const QueryRecord>> ctes;
    /// One operand in a chain of set operations, leftmost first. `operation` combines the preceding branches with
    /// `query`.
    struct Branch {
        const ast::SelectStatement* operation = nullptr;  // null for the leftmost
        std::shared_ptr<const QueryRecord> query;
    };
    std::vector<Branch> branches;
    std::vector<std::vector<ExprPtr>> values;
    std::map<const ast::TableRef*, TableRecord> tables;
    std::vector<ProjectItem> targets;
    std::size_t visible_targets = 0;
    ExprPtr where, having, limit, offset;
    ExprPtr marked, unmarked;  // the TO and DEFAULT values of CYCLE, if specified
    std::vector<ExprPtr> groups;
    // The expressions of each innermost GROUP BY item, as positions in `groups`
    std::map<const ast::GroupItem*, std::vector<std::size_t>> group_items;
    bool has_grouping_sets = false;
    std::vector<SortKey> order;
    std::vector<ExprPtr> distinct_on;
    std::vector<WindowSpecification> windows;  // the WINDOW clause, in the order of syntax->windows
    std::vector<OutputColumn> columns;
    // Aggregate calls written in this query that belong to an outer query
    std::map<ColumnId, ExprPtr> outer_aggregates;
    /// The system columns that this query references. Maps each to its name and to another column of the same table,
    /// which identifies that table.
    std::map<ColumnId, std::pair<std::string, ColumnId>> system_columns;
};

}  // namespace aerolith
