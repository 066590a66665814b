#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "parser/ast/select.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// Describes a result column for RowDescription and CREATE TABLE AS.
struct ResultField {
    std::string name;
    Type type;
    ColumnId id = 0;
    Oid table = kInvalidOid;  // the source table; set only for a plain column reference
    std::int16_t attribute = 0;
    std::string collation = {};  // empty for the type's default collation
};

enum class ValueExit : std::uint8_t;  // catalog/exits.h

enum class TableAccess : std::uint8_t { kRead, kLockRows, kWrite };

struct TableUse {
    RelationPtr table;
    TableAccess access = TableAccess::kRead;
};

/// The privileges that a statement needs on a relation, and the role that must hold them.
struct RelationAccess {
    Oid relation = kInvalidOid;
    /// The owner of the view through which the relation is accessed; kInvalidOid for the current user.
    Oid role = kInvalidOid;
    Privileges needed = 0;  // privileges needed besides those that the column sets below imply
    std::set<std::int16_t> selected, inserted, updated;  // attnums of the columns read and written
    /// The columns whose values leave the statement otherwise than as `selected`. They need no privilege.
    std::map<ValueExit, std::set<std::int16_t>> disclosed = {};
};

/// A function that a statement calls or a schema that it names. Privileges on it are checked for the current user, even
/// inside a view or a rule.
struct ObjectAccess {
    AclKind kind = AclKind::kFunction;
    Oid object = kInvalidOid;

    bool operator==(const ObjectAccess&) const = default;
};

/// A query or data-modifying statement with all names and types resolved.
struct BoundStatement {
    LogicalPtr plan;
    std::vector<ResultField> fields;  // empty unless returns_rows
    bool returns_rows = false;
    ast::StatementKind kind = ast::StatementKind::kSelect;
    std::vector<TableUse> tables;
    std::vector<RelationAccess> accesses;
    std::vector<ObjectAccess> objects;
    bool is_executable = true;  // false if it was bound for BindPurpose::kDescribe
    bool is_for_cursor = false;
    bool reads_transition_table = false;
    std::vector<Oid> parameters;
    /// For a cursor's query: the tables that WHERE CURRENT OF can modify. After `fields`, the plan outputs one extra
    /// column per table, containing the ctid of the current row. A table that is read with its children is
    /// followed by kInvalidOid, for a column with the row's tableoid.
    std::vector<Oid> positioned;
    std::vector<RoutinePtr> routines;  // keeps alive the routines that the plan points to
    ExprPtr as_of;                     // statement-wide AS OF SYSTEM TIME; null if none
    /// The kind of rule, such as "DO ALSO", that made this something other than one data-modifying statement.
    std::string_view rewritten_by;
    ColumnId next_column = 0;  // first unused column id
};

/// A bound CALL statement: the procedure and its arguments.
struct BoundCall {
    RoutinePtr routine;
    std::vector<ExprPtr> arguments;
};

}  // namespace aerolith
