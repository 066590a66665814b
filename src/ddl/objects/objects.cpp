#include "ddl/objects/objects.h"

#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/command_tag.h"
#include "ddl/names.h"
#include "ddl/objects/declared_type.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/object_kind.h"
#include "ddl/objects/transform.h"
#include "ddl/subscriptions/conflict_functions.h"
#include "ddl/tables/table_parts.h"
#include "ddl/utility_binder.h"
#include "functions/text/text_functions.h"
#include "planner/deparse/catalog_names.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

using ast::ObjectType;

bool is_visible(Oid schema, StatementContext& context) {
    const std::vector<Oid>& path = context.search_path();
    return std::ranges::find(path, schema) != path.end();
}

std::string shown_name(const ObjectHead& head, StatementContext& context) {
    const SchemaDescriptor* schema = context.catalog().schema(head.schema);
    return is_visible(head.schema, context) || !schema
               ? quoted_name(head.name)
               : quoted_name(schema->name) + "." + quoted_name(head.name);
}

/// Returns the error for giving `object` a name that is taken in `schema`.
Error name_taken(const SchemaObject& object, Oid schema, std::string_view name,
                 StatementContext& context) {
    const Catalog& catalog = context.catalog();
    const SchemaDescriptor* target = catalog.schema(schema);
    const auto type = catalog.types().find(object.head.oid);
    if (type && schema == object.head.schema && type->kind == 'c') {
        const auto other = catalog.types().find(schema, name);
        if (catalog.find_relation(schema, name) || (other && other->kind == 'c'))
            return error(SqlState::kDuplicateTable, "relation \"{}\" already exists", name);
    }
    if (!target || (type && schema == object.head.schema))
        return duplicate_object(object.kind, name);
    if (const auto routine = catalog.routines().find(object.head.oid)) {
        const std::string arguments =
            describe_routine(routine->descriptor).substr(quoted_name(object.head.name).size());
        return error(SqlState::kDuplicateFunction, "function {}{} already exists in schema \"{}\"",
                     name, arguments, target->name);
    }
    if (const std::size_t method = object.key.rfind(" USING ");
        method != std::string::npos && (object.object_class == ObjectClass::kOperatorClass ||
                                        object.object_class == ObjectClass::kOperatorFamily))
        return error(SqlState::kDuplicateObject,
                     "{} \"{}\" for access method \"{}\" already exists in schema \"{}\"",
                     object.kind, name, object.key.substr(method + 7), target->name);
    const bool is_quoted = object.key == object.head.name;
    return error(SqlState::kDuplicateObject, "{} {} already exists in schema \"{}\"", object.kind,
                 is_quoted ? fmt::format("\"{}\"", name) : std::string(name), target->name);
}

Status store_as(const SchemaObject& object, Oid schema, std::string_view name,
                StatementContext& context) {
    const std::string key = std::string(name) + object.key.substr(object.head.name.size());
    // A table's row type has the table's name.
    const bool is_table_name =
        object.object_class == ObjectClass::kType && context.catalog().find_relation(schema, name);
    if (is_table_name ||
        !TRY(context.store().claim_name(object.object_class, schema, key, object.head.oid)))
        return name_taken(object, schema, name, context);
    TRY(context.store().release_name(object.object_class, object.head.schema, object.key));
    const auto set_name = [&](ObjectHead& head) {
        head.schema = schema;
        head.name = name;
    };
    return rename_with_conflict_functions([&] { return change_head(object, set_name, context); },
                                          context);
}

}  // namespace

std::string written_name(const ast::ObjectName& name) {
    return fmt::format("{}", fmt::join(name.parts, "."));
}

Result<std::vector<Oid>> types_named(ast::List<const ast::TypeName*> names,
                                     StatementContext& context) {
    UtilityBinder binder(context.bind_environment());
    std::vector<Oid> types;
    for (const ast::TypeName* name : names)
        types.push_back(name ? TRY(bind_signature_type(*name, binder, context.eval())).oid
                             : kInvalidOid);
    return types;
}

std::string describe_routine(const FunctionDescriptor& function) {
    std::string text = quoted_name(function.name) + "(";
    for (Oid type : function.input_types())
        text += (text.ends_with('(') ? "" : ",") + format_type({type});
    return text + ")";
}

SchemaObject object_of(const FunctionDescriptor& function, StatementContext& context) {
    const std::string described = describe_routine(function);
    const std::string name =
        shown_name(function, context) + described.substr(quoted_name(function.name).size());
    return {ObjectClass::kFunction, function, function.kind == 'p' ? "procedure" : "function", name,
            routine_key(function)};
}

SchemaObject object_of(const TypeDescriptor& type, StatementContext& context) {
    return {ObjectClass::kType, type, "type", shown_name(type, context), type.name};
}

std::string object_display_name(const ObjectHead& head, StatementContext& context) {
    if (head.schema == kInvalidOid) return head.name;
    return CatalogNames{context.catalog(), context.search_path()}.object(head);
}

SchemaObject object_of(Oid oid, StatementContext& context) {
    SchemaObject object;
    context.catalog().with_object(oid,
                                  [&](const auto& found) { object = object_of(found, context); });
    return object;
}

std::vector<SchemaObject> all_objects(StatementContext& context) {
    std::vector<SchemaObject> objects;
    context.catalog().for_each_object(
        [&](const auto& each) { objects.push_back(object_of(each, context)); });
    return objects;
}

bool is_schema_object(ObjectType type) {
    const ObjectKind* kind = find_object_kind(type);
    return kind && kind->find;
}

std::string alter_tag(ObjectType type) {
    return "ALTER " + std::string(object_words(type));
}

Result<std::optional<SchemaObject>> find_object(ObjectType type,
                                                const ast::ObjectReference& reference,
                                                StatementContext& context) {
    if (reference.name.qualified() && context.role_restriction() != kCascadedDrop)
        TRY(require_schema_usage(QualifiedName(reference.name).schema, context));
    if (!is_schema_object(type)) return std::optional<SchemaObject>();
    const ObjectKind& kind = *find_object_kind(type);
    return kind.find({kind, reference, context});
}

Result<SchemaObject> get_object(ObjectType type, const ast::ObjectReference& reference,
                                StatementContext& context) {
    std::optional<SchemaObject> found = TRY(find_object(type, reference, context));
    if (found) return std::move(*found);
    return missing_object(type, reference, context);
}

Result<SchemaObject> get_owned_object(ObjectType type, const ast::ObjectReference& reference,
                                      StatementContext& context) {
    SchemaObject object = TRY(get_object(type, reference, context));
    TRY(require_owner(object, context));
    return object;
}

Error missing_object(ObjectType type, const ast::ObjectReference& reference,
                     StatementContext& context) {
    const ObjectKind& kind = *find_object_kind(type);
    return kind.missing({kind, reference, context});
}

Result<RoutinePtr> find_routine(const ast::ObjectReference& reference, ObjectType type,
                                StatementContext& context) {
    const SchemaObject found = TRY(get_object(type, reference, context));
    return context.catalog().routines().find(found.head.oid);
}

Status require_owner_of(const ObjectHead& object, std::string_view kind,
                        StatementContext& context) {
    if (const auto cast = context.catalog().objects<CastDescriptor>().find(object.oid))
        return require_owner_of_cast(cast->spec, context);
    if (const auto transform = context.catalog().objects<TransformDescriptor>().find(object.oid))
        return require_owner_of_transform(*transform, context);
    // These kinds have no owner.
    if ((kind == AccessMethodDescriptor::kWords || kind == TextParserDescriptor::kWords ||
         kind == TextTemplateDescriptor::kWords) &&
        !is_superuser(context))
        return Error(SqlState::kInsufficientPrivilege, "must be superuser");
    return require_owner(object.owner, kind == "server" ? "foreign server" : kind, object.name,
                         context);
}

Status require_owner(const SchemaObject& object, StatementContext& context) {
    if (object.table) return require_owner(*object.table, context);
    return require_owner_of(object.head, object.kind, context);
}

Status change_head(const SchemaObject& object, const std::function<void(ObjectHead&)>& change,
                   StatementContext& context) {
    if (object.table) return change_table_object(object, change, context);
    Status put;
    context.catalog().with_object(object.head.oid, [&](auto changed) {
        change(changed);
        put = context.store().put(changed);
    });
    TRY(std::move(put));
    return context.catalog_changed();
}

Status move_object(const SchemaObject& object, Oid schema, StatementContext& context) {
    if (schema == object.head.schema) return {};
    return store_as(object, schema, object.head.name, context);
}

Status rename_object(const SchemaObject& object, std::string_view name, StatementContext& context) {
    if (object.table) return rename_table_object(object, name, context);
    return store_as(object, object.head.schema, name, context);
}

Status erase_object(const SchemaObject& object, CatalogStore& store) {
    TRY(store.release_name(object.object_class, object.head.schema, object.key));
    return store.erase(object.object_class, object.head.oid);
}

Status report_existing(std::string_view kind, std::string_view name, bool if_not_exists,
                       StatementContext& context) {
    Error exists = error(SqlState::kDuplicateObject, "{} \"{}\" already exists{}", kind, name,
                         if_not_exists ? ", skipping" : "");
    if (!if_not_exists) return exists;
    exists.diagnostic().severity = Severity::kNotice;
    context.notice(std::move(exists.diagnostic()));
    return {};
}

}  // namespace aerolith
