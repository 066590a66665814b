#include "ddl/objects/objects.h"

#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/command_tag.h"
#include "ddl/names.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/text_search.h"
#include "functions/text/text_functions.h"
#include "planner/bind/resolve.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

using ast::ObjectType;

bool is_routine_type(ObjectType type) {
    return type == ObjectType::kFunction || type == ObjectType::kProcedure ||
           type == ObjectType::kRoutine || type == ObjectType::kAggregate;
}

bool is_text_search_type(ObjectType type) {
    return type == ObjectType::kTextSearchDictionary ||
           type == ObjectType::kTextSearchConfiguration;
}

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

std::vector<RoutinePtr> routines_named(const ast::ObjectName& name, StatementContext& context) {
    const Catalog& catalog = context.catalog();
    const RoutineScope scope{catalog, context.search_path()};
    return scope.named(name.qualified() ? name.parts[name.parts.size() - 2] : std::string_view(),
                       name.base());
}

template <class Descriptor>
std::optional<SchemaObject> find_without_schema(const ast::ObjectReference& reference,
                                                StatementContext& context) {
    const auto found =
        context.catalog().objects<Descriptor>().find(kInvalidOid, reference.name.base());
    return found ? std::optional(object_of(*found, context)) : std::nullopt;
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
        return error(SqlState::kDuplicateObject, "{} \"{}\" already exists", object.kind, name);
    if (const auto routine = catalog.routines().find(object.head.oid)) {
        const std::string arguments =
            describe_routine(routine->descriptor).substr(quoted_name(object.head.name).size());
        return error(SqlState::kDuplicateFunction, "function {}{} already exists in schema \"{}\"",
                     name, arguments, target->name);
    }
    const bool is_quoted = type || object.kind.starts_with("text search");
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
    return change_head(
        object,
        [&](ObjectHead& head) {
            head.schema = schema;
            head.name = name;
        },
        context);
}

}  // namespace

std::string written_name(const ast::ObjectName& name) {
    return fmt::format("{}", fmt::join(name.parts, "."));
}

Result<std::vector<Oid>> types_named(ast::List<const ast::TypeName*> names,
                                     StatementContext& context) {
    BindEnvironment environment = context.bind_environment();
    ParameterTypes parameters;
    Binder binder(environment, parameters);
    std::vector<Oid> types;
    for (const ast::TypeName* name : names)
        types.push_back(name ? TRY(binder.bind_type_name(*name)).oid : kInvalidOid);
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
    return is_routine_type(type) || type == ObjectType::kType || type == ObjectType::kDomain ||
           type == ObjectType::kOperator || type == ObjectType::kCast ||
           type == ObjectType::kEventTrigger || type == ObjectType::kForeignDataWrapper ||
           type == ObjectType::kForeignServer || is_text_search_type(type);
}

std::string alter_tag(ObjectType type) {
    return "ALTER " + std::string(object_words(type));
}

Result<std::optional<SchemaObject>> find_object(ObjectType type,
                                                const ast::ObjectReference& reference,
                                                StatementContext& context) {
    if (reference.name.qualified() && context.role_restriction() != kCascadedDrop)
        TRY(require_schema_usage(QualifiedName(reference.name).schema, context));
    if (type == ObjectType::kOperator) return find_operator_object(reference, context);
    if (is_text_search_type(type)) return find_user_text_search(type, reference.name, context);
    if (type == ObjectType::kCast) return find_cast_object(reference, context);
    if (type == ObjectType::kEventTrigger)
        return find_without_schema<EventTriggerDescriptor>(reference, context);
    if (type == ObjectType::kForeignDataWrapper)
        return find_without_schema<ForeignWrapperDescriptor>(reference, context);
    if (type == ObjectType::kForeignServer)
        return find_without_schema<ForeignServerDescriptor>(reference, context);
    if (is_routine_type(type)) {
        const std::vector<RoutinePtr> named = routines_named(reference.name, context);
        if (named.empty()) return std::optional<SchemaObject>();
        std::vector<RoutinePtr> fitting;
        const std::vector<Oid> types = TRY(types_named(reference.argument_types, context));
        for (const RoutinePtr& routine : named) {
            const FunctionDescriptor& function = routine->descriptor;
            const char wrong_kind = type == ObjectType::kProcedure  ? 'f'
                                    : type == ObjectType::kFunction ? 'p'
                                                                    : 0;
            if (!reference.arguments_given && function.kind == wrong_kind) continue;
            std::vector<Oid> all;
            all.reserve(function.parameters.size());
            for (const FunctionParameter& parameter : function.parameters)
                all.push_back(parameter.type);
            if (!reference.arguments_given || function.input_types() == types || all == types)
                fitting.push_back(routine);
        }
        if (fitting.size() > 1)
            return error(SqlState::kAmbiguousFunction, "{} name \"{}\" is not unique",
                         type == ObjectType::kProcedure ? "procedure" : "function",
                         written_name(reference.name))
                .hint(fmt::format("Specify the argument list to select the {} unambiguously.",
                                  type == ObjectType::kProcedure ? "procedure" : "function"));
        if (fitting.empty()) return std::optional<SchemaObject>();
        const FunctionDescriptor& function = fitting[0]->descriptor;
        const bool is_procedure = function.kind == 'p';
        if ((type == ObjectType::kProcedure && !is_procedure) ||
            (type == ObjectType::kFunction && is_procedure))
            return error(SqlState::kWrongObjectType, "{} is not a {}", describe_routine(function),
                         is_procedure ? "function" : "procedure");
        if (type == ObjectType::kAggregate && !function.aggregate)
            return error(SqlState::kWrongObjectType, "function {} is not an aggregate",
                         describe_routine(function));
        return std::optional(object_of(function, context));
    }
    if (type != ObjectType::kType && type != ObjectType::kDomain)
        return std::optional<SchemaObject>();
    const ast::ObjectName& name = reference.name;
    const Catalog& catalog = context.catalog();
    TypePtr found;
    if (name.qualified()) {
        const SchemaDescriptor* schema = catalog.find_schema(name.parts[name.parts.size() - 2]);
        if (schema) found = catalog.types().find(schema->oid, name.base());
    } else {
        for (Oid schema : context.search_path())
            if (!found) found = catalog.types().find(schema, name.base());
    }
    if (!found) return std::optional<SchemaObject>();
    if (type == ObjectType::kDomain && found->kind != 'd')
        return error(SqlState::kWrongObjectType, "\"{}\" is not a domain", written_name(name));
    return std::optional(object_of(*found, context));
}

Result<SchemaObject> get_object(ObjectType type, const ast::ObjectReference& reference,
                                StatementContext& context) {
    std::optional<SchemaObject> found = TRY(find_object(type, reference, context));
    if (found) return std::move(*found);
    return missing_object(type, reference, context);
}

Error missing_object(ObjectType type, const ast::ObjectReference& reference,
                     StatementContext& context) {
    const std::string name = written_name(reference.name);
    if (type == ObjectType::kType || type == ObjectType::kDomain)
        return error(SqlState::kUndefinedObject, "type \"{}\" does not exist", name);
    if (type == ObjectType::kEventTrigger)
        return error(SqlState::kUndefinedObject, "event trigger \"{}\" does not exist", name);
    if (type == ObjectType::kForeignDataWrapper)
        return error(SqlState::kUndefinedObject, "foreign-data wrapper \"{}\" does not exist",
                     name);
    if (type == ObjectType::kForeignServer)
        return error(SqlState::kUndefinedObject, "server \"{}\" does not exist", name);
    if (is_text_search_type(type))
        return error(SqlState::kUndefinedObject, "{} \"{}\" does not exist",
                     type == ObjectType::kTextSearchDictionary ? DictionaryDescriptor::kWords
                                                               : ConfigurationDescriptor::kWords,
                     name);
    Result<std::vector<Oid>> types = types_named(reference.argument_types, context);
    if (!types.ok()) return types.take_error();
    std::vector<std::string> shown;
    for (Oid each : *types)
        shown.push_back(each == kInvalidOid ? "" : display_type_name(each, context));
    if (type == ObjectType::kOperator)
        return error(SqlState::kUndefinedFunction, "operator does not exist: {}{}{} {}", shown[0],
                     shown[0].empty() ? "" : " ", name, shown[1]);
    if (type == ObjectType::kCast)
        return error(SqlState::kUndefinedObject, "cast from type {} to type {} does not exist",
                     shown[0], shown[1]);
    const std::string_view word = type == ObjectType::kProcedure   ? "procedure"
                                  : type == ObjectType::kRoutine   ? "routine"
                                  : type == ObjectType::kAggregate ? "aggregate"
                                                                   : "function";
    if (!reference.arguments_given)
        return error(SqlState::kUndefinedFunction, "could not find a {} named \"{}\"", word, name);
    if (type == ObjectType::kAggregate && shown.empty()) shown.emplace_back("*");
    return error(SqlState::kUndefinedFunction, "{} {}({}) does not exist", word, name,
                 fmt::join(shown, ", "));
}

Result<RoutinePtr> find_routine(const ast::ObjectReference& reference, ObjectType type,
                                StatementContext& context) {
    const SchemaObject found = TRY(get_object(type, reference, context));
    return context.catalog().routines().find(found.head.oid);
}

Status require_owner_of(const ObjectHead& object, std::string_view kind,
                        StatementContext& context) {
    if (const auto cast = context.catalog().casts().find(object.oid))
        return require_owner_of_cast(cast->spec, context);
    if (authority_of(context).owns(context.current_role(), object.owner)) return {};
    return error(SqlState::kInsufficientPrivilege, "must be owner of {} {}", kind, object.name);
}

Status change_head(const SchemaObject& object, const std::function<void(ObjectHead&)>& change,
                   StatementContext& context) {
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
    return store_as(object, object.head.schema, name, context);
}

Status erase_object(const SchemaObject& object, CatalogStore& store) {
    TRY(store.release_name(object.object_class, object.head.schema, object.key));
    return store.erase(object.object_class, object.head.oid);
}

}  // namespace aerolith
