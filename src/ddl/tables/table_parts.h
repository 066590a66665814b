#pragma once

#include "ddl/objects/object_kind.h"

// Lookup and storage of triggers, policies and rules, for the generic code in ddl/objects/objects.h.
namespace aerolith {

/// Returns the entries of object_kinds() for triggers, policies and rules.
std::vector<ObjectKind> table_object_kinds();
/// Describes the trigger, policy or rule of `table` that has this OID. REQUIRES: the object exists.
SchemaObject table_object(const RelationPtr& table, Oid oid, StatementContext& context);
/// Implements change_head() for the name and the comment.
Status change_table_object(const SchemaObject& object,
                           const std::function<void(ObjectHead&)>& change,
                           StatementContext& context);
/// Renames the object, also in partitions. Fails with 42710 if the name is taken, and with 0A000 if the object is
/// inherited from a partitioned table.
Status rename_table_object(const SchemaObject& object, std::string_view name,
                           StatementContext& context);
/// Locks the object's table and removes the object, also from partitions. Does nothing if the object no longer exists.
/// Fails with 2BP01 if the object is inherited from a partitioned table.
Status erase_table_object(const SchemaObject& object, StatementContext& context);

/// Fails if `name` is "_RETURN", which is reserved for the ON SELECT rule of a view.
Status check_rule_name(const RelationDescriptor& table, std::string_view name);

}  // namespace aerolith
