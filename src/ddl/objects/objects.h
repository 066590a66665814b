#pragma once

#include <functional>
#include <optional>

#include "ddl/statement_context.h"
#include "parser/ast/object.h"
#include "parser/ast/routine.h"

// Generic lookup and DDL operations for the object kinds in catalog/object_kinds.h.
namespace aerolith {

/// An object of any kind in catalog/object_kinds.h or catalog/table_objects.h, with its names for messages and for the
/// name index.
struct SchemaObject {
    ObjectClass object_class = ObjectClass::kFunction;
    ObjectHead head;
    std::string_view kind;  // object kind for messages, e.g. "function"
    // Name for messages, e.g. "f(integer)". Schema-qualified if the search path would not find it.
    std::string name;
    std::string key;  // its key in the catalog's name index
    /// For a trigger, policy or rule: the table that stores it. Such an object has no class, schema or key.
    RelationPtr table = nullptr;

    /// Returns the description for messages, e.g. "function f(integer)".
    std::string text() const {
        return std::string(kind == "procedure" ? "function" : kind) + " " + name;
    }
};

/// Returns the object's name for messages, schema-qualified if the search path would not find it.
std::string object_display_name(const ObjectHead& head, StatementContext& context);
/// Describes an object. A kind needs its own overload only if its schema and name do not identify an object.
SchemaObject object_of(const ObjectDescriptor auto& object, StatementContext& context) {
    return {class_of(object), object, object.kWords, object_display_name(object, context),
            object.name};
}
SchemaObject object_of(const FunctionDescriptor& function, StatementContext& context);
SchemaObject object_of(const TypeDescriptor& type, StatementContext& context);
SchemaObject object_of(const OperatorDescriptor& op, StatementContext& context);
SchemaObject object_of(const CastDescriptor& cast, StatementContext& context);
SchemaObject object_of(const TransformDescriptor& transform, StatementContext& context);
SchemaObject object_of(const DictionaryDescriptor& dictionary, StatementContext& context);
SchemaObject object_of(const ConfigurationDescriptor& configuration, StatementContext& context);
SchemaObject object_of(const UserMappingDescriptor& mapping, StatementContext& context);
SchemaObject object_of(const PublicationTableDescriptor& entry, StatementContext& context);
SchemaObject object_of(const PublicationSchemaDescriptor& entry, StatementContext& context);
SchemaObject object_of(const OperatorFamilyDescriptor& family, StatementContext& context);
SchemaObject object_of(const OperatorClassDescriptor& operator_class, StatementContext& context);
/// Returns the object with this OID. REQUIRES: the object exists.
SchemaObject object_of(Oid oid, StatementContext& context);
std::vector<SchemaObject> all_objects(StatementContext& context);

/// Looks up the object that a statement names. Returns nullopt if it does not exist or `type` is not a schema object
/// type.
Result<std::optional<SchemaObject>> find_object(ast::ObjectType type,
                                                const ast::ObjectReference& reference,
                                                StatementContext& context);
/// Like find_object(), but fails with 42883 or 42704 if the object does not exist.
Result<SchemaObject> get_object(ast::ObjectType type, const ast::ObjectReference& reference,
                                StatementContext& context);
/// Like get_object(), but also fails with 42501 unless the current role owns the object.
Result<SchemaObject> get_owned_object(ast::ObjectType type, const ast::ObjectReference& reference,
                                      StatementContext& context);
/// Like get_owned_object(), but returns a copy of the object's descriptor.
template <class Descriptor>
Result<Descriptor> get_owned(ast::ObjectType type, const ast::ObjectReference& reference,
                             StatementContext& context) {
    const Oid oid = TRY(get_owned_object(type, reference, context)).head.oid;
    return *context.catalog().objects<Descriptor>().find(oid);
}
bool is_schema_object(ast::ObjectType type);
/// Returns the "does not exist" error for an object that find_object() did not find.
Error missing_object(ast::ObjectType type, const ast::ObjectReference& reference,
                     StatementContext& context);
/// Returns the command tag of ALTER for an object type, such as "ALTER FUNCTION".
std::string alter_tag(ast::ObjectType type);
/// Applies `change` to the object's common fields (ObjectHead) and stores it. Does not update the name index.
Status change_head(const SchemaObject& object, const std::function<void(ObjectHead&)>& change,
                   StatementContext& context);
/// Moves an object to `schema`. Does nothing if it is already there. Fails with 42723, 42710 or 42P07 if the name is
/// taken.
Status move_object(const SchemaObject& object, Oid schema, StatementContext& context);
/// Renames an object. Fails with 42723, 42710 or 42P07 if the name is taken, even by the object itself.
Status rename_object(const SchemaObject& object, std::string_view name, StatementContext& context);
/// Removes the object and its name from the catalog.
Status erase_object(const SchemaObject& object, CatalogStore& store);
/// Assigns an OID to `object`, reserves its name and stores it. Returns false if the name is taken.
template <ObjectDescriptor Descriptor>
Result<bool> put_new_object(Descriptor& object, StatementContext& context) {
    object.oid = TRY(context.new_oid());
    if (!TRY(context.store().claim_name(class_of(object), object.schema,
                                        object_of(object, context).key, object.oid)))
        return false;
    TRY(context.save(object));
    return true;
}

/// Returns the dotted name as written in the statement, such as "s.name".
std::string written_name(const ast::ObjectName& name);
/// Resolves type names to OIDs. A null element yields kInvalidOid.
Result<std::vector<Oid>> types_named(ast::List<const ast::TypeName*> names,
                                     StatementContext& context);

/// Returns the routine's signature for messages, such as "f(integer)".
std::string describe_routine(const FunctionDescriptor& function);
/// Returns the routine's key in the catalog's name index.
std::string routine_key(const FunctionDescriptor& function);
Result<RoutinePtr> find_routine(const ast::ObjectReference& reference, ast::ObjectType type,
                                StatementContext& context);
Status apply_routine_option(const ast::RoutineOption& option, FunctionDescriptor& function,
                            bool is_procedure, StatementContext& context);
/// Fails with 42501 ("must be owner of function f") unless the current role has the owner's privileges.
Status require_owner_of(const ObjectHead& object, std::string_view kind, StatementContext& context);

/// Fails with 42501 unless the current role has the privileges of the owner of the object, or of the object's table.
Status require_owner(const SchemaObject& object, StatementContext& context);

/// Reports that CREATE has found the name of its object taken. Fails with 42710, or sends a notice if `if_not_exists`.
Status report_existing(std::string_view kind, std::string_view name, bool if_not_exists,
                       StatementContext& context);

}  // namespace aerolith
