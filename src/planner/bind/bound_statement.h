#pragma once

#include <set>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "parser/ast/select.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// A result column as RowDescription and CREATE TABLE AS need it.
struct ResultField {
    std::string name;
    Type type;
    ColumnId id = 0;
    Oid table = kInvalidOid;  // of a plain column reference
    std::int16_t attribute = 0;
    std::string collation = {};  // empty: its type's
};

enum class TableAccess : std::uint8_t { kRead, kLockRows, kWrite };

struct TableUse {
    RelationPtr table;
    TableAccess access = TableAccess::kRead;
};

/// What a statement does with a relation, and in whose name.
struct RelationAccess {
    Oid relation = kInvalidOid;
    Oid role =
        kInvalidOid;  // invalid: the current user; else the owner of the view it is read through
    Privileges needed = 0;                               // beside or without columns
    std::set<std::int16_t> selected, inserted, updated;  // columns
};

/// A function that a statement calls or a schema that it names. It is checked as the current user,
/// also inside a view or a rule.
struct ObjectAccess {
    AclKind kind = AclKind::kFunction;
    Oid object = kInvalidOid;

    bool operator==(const ObjectAccess&) const = default;
};

/// A query or data change with all names and types settled.
struct BoundStatement {
    LogicalPtr plan;
    std::vector<ResultField> fields;  // empty with returns_rows false
    bool returns_rows = false;
    ast::StatementKind kind = ast::StatementKind::kSelect;
    std::vector<TableUse> tables;
    std::vector<RelationAccess> accesses;
    std::vector<ObjectAccess> objects;
    bool is_executable = true;  // false if it was bound for BindPurpose::kDescribe
    bool is_for_cursor = false;
    std::vector<Oid> parameters;
    /// Of a cursor's query: the tables that WHERE CURRENT OF can change. Behind `fields` the plan has
    /// a column for each, the ctid of its row.
    std::vector<Oid> positioned;
    std::vector<RoutinePtr> routines;  // that the plan points to
    ExprPtr as_of;                     // AS OF SYSTEM TIME of the whole statement; null: none
    ColumnId next_column = 0;          // first id the statement has not used
};

/// CALL: the procedure and its arguments.
struct BoundCall {
    RoutinePtr routine;
    std::vector<ExprPtr> arguments;
};

}  // namespace aerolith
