#pragma once

#include "parser/ast/object.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

/// ALTER <object> ... RENAME TO. When a column or constraint is renamed, `relation_type` is the kind of the relation
/// that contains it.
struct RenameStatement : StatementOf<StatementKind::kRename> {
    ObjectType object_type = ObjectType::kTable;
    ObjectType relation_type = ObjectType::kTable;
    RelationName relation;      ///< Set when renaming a relation, column or constraint.
    ObjectReference object;     ///< Set when renaming any other kind of object.
    std::string_view old_name;  ///< Current name of the column or constraint.
    std::string_view new_name;
    bool if_exists = false;
    bool only = false;
    DropBehavior behavior = DropBehavior::kRestrict;
};

/// ALTER <object> ... OWNER TO for objects other than relations. Relations use AlterTableKind::kChangeOwner.
struct AlterOwnerStatement : StatementOf<StatementKind::kAlterOwner> {
    ObjectType object_type = ObjectType::kSchema;
    ObjectReference object;
    const RoleSpec* owner = nullptr;
};

/// ALTER <object> ... SET SCHEMA
struct AlterObjectSchemaStatement : StatementOf<StatementKind::kAlterObjectSchema> {
    ObjectType object_type = ObjectType::kTable;
    RelationName relation;
    ObjectReference object;
    std::string_view new_schema;
    bool if_exists = false;
};

/// ALTER <object> ... [NO] DEPENDS ON EXTENSION
struct AlterDependsStatement : StatementOf<StatementKind::kAlterDepends> {
    ObjectType object_type = ObjectType::kFunction;
    RelationName relation;   ///< Set for an index or materialized view.
    ObjectReference object;  ///< Set for a routine or trigger.
    std::string_view extension;
    bool removes = false;
};

}  // namespace aerolith::ast
