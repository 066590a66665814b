#pragma once

#include <functional>
#include <optional>

#include "executor/statements/statement_context.h"
#include "parser/ast/object.h"
#include "parser/ast/routine.h"

/// What statements do with the objects of catalog/object_kinds.h alike: find them, and change what all objects have.
namespace aerolith {

struct SchemaObject {
    ObjectClass object_class = ObjectClass::kFunction;
    ObjectHead head;
    std::string_view kind;  // "function"
    std::string name;       // "f(integer)", qualified where the search path would not find it
    std::string key;        // under which its name is taken in its schema

    std::string text() const { return std::string(kind) + " " + name; }
};

SchemaObject object_of(const FunctionDescriptor& function, StatementContext& context);
SchemaObject object_of(const TypeDescriptor& type, StatementContext& context);
SchemaObject object_of(const OperatorDescriptor& op, StatementContext& context);
SchemaObject object_of(const CastDescriptor& cast, StatementContext& context);
SchemaObject object_of(const EventTriggerDescriptor& trigger, StatementContext& context);
SchemaObject object_of(const ForeignWrapperDescriptor& wrapper, StatementContext& context);
SchemaObject object_of(const ForeignServerDescriptor& server, StatementContext& context);
SchemaObject object_of(const DictionaryDescriptor& dictionary, StatementContext& context);
SchemaObject object_of(const ConfigurationDescriptor& configuration, StatementContext& context);
/// REQUIRES: it is there.
SchemaObject object_of(Oid oid, StatementContext& context);
std::vector<SchemaObject> all_objects(StatementContext& context);

/// The object that a statement names; nothing: it has none of that kind, or there is none.
Result<std::optional<SchemaObject>> find_object(ast::ObjectType type,
                                                const ast::ObjectReference& reference,
                                                StatementContext& context);
/// The same, which must be there: 42883 or 42704.
Result<SchemaObject> get_object(ast::ObjectType type, const ast::ObjectReference& reference,
                                StatementContext& context);
bool is_schema_object(ast::ObjectType type);
/// Of an object that find_object() does not find.
Error missing_object(ast::ObjectType type, const ast::ObjectReference& reference,
                     StatementContext& context);
/// "ALTER FUNCTION"
std::string alter_tag(ast::ObjectType type);
/// Stores it with another head; its names stay taken as they are.
Status change_head(const SchemaObject& object, const std::function<void(ObjectHead&)>& change,
                   StatementContext& context);
/// Both fail with 42723, 42710 or 42P07 if the name is taken. An object may be moved to its own
/// schema, but not renamed to its own name.
Status move_object(const SchemaObject& object, Oid schema, StatementContext& context);
Status rename_object(const SchemaObject& object, std::string_view name, StatementContext& context);
/// Takes it and its name away.
Status erase_object(const SchemaObject& object, CatalogStore& store);
/// Gives it an OID and takes its name. False: another has that.
template <ObjectDescriptor Descriptor>
Result<bool> put_new_object(Descriptor& object, StatementContext& context) {
    object.oid = TRY(context.new_oid());
    if (!TRY(context.store().claim_name(class_of(object), object.schema,
                                        object_of(object, context).key, object.oid)))
        return false;
    TRY(context.store().put(object));
    TRY(context.catalog_changed());
    return true;
}

/// "s.name", as it was written.
std::string written_name(const ast::ObjectName& name);
/// Null stands for none, and gives an invalid OID.
Result<std::vector<Oid>> types_named(ast::List<const ast::TypeName*> names,
                                     StatementContext& context);

/// "f(integer)"
std::string describe_routine(const FunctionDescriptor& function);
std::string routine_key(const FunctionDescriptor& function);
Result<RoutinePtr> find_routine(const ast::ObjectReference& reference, ast::ObjectType type,
                                StatementContext& context);
Status apply_routine_option(const ast::RoutineOption& option, FunctionDescriptor& function,
                            bool is_procedure, StatementContext& context);
/// "must be owner of function f"
Status require_owner_of(const ObjectHead& object, std::string_view kind, StatementContext& context);

}  // namespace aerolith
