#include "ddl/extensions/membership.h"

#include "ddl/drop/drop_plan.h"
#include "ddl/extensions/extension.h"
#include "functions/text/text_functions.h"

namespace aerolith {
namespace {

bool exists_in(Oid object, const Catalog& catalog) {
    return catalog.relation(object) || catalog.schema(object) || catalog.catalog_of(object);
}

bool is_temporary_object(Oid object, const Catalog& catalog) {
    Oid schema = object;
    if (const RelationPtr relation = catalog.relation(object)) schema = relation->schema;
    catalog.with_object(object, [&](const ObjectHead& head) { schema = head.schema; });
    return catalog.schema(schema) && catalog.schema(schema)->name.starts_with(kTemporarySchema);
}

}  // namespace

bool can_be_member(Oid object, const Catalog& catalog) {
    return exists_in(object, catalog) && !is_temporary_object(object, catalog);
}

std::string describe_member(Oid object, StatementContext& context) {
    if (const RelationPtr relation = context.catalog().relation(object))
        return DropPlan(context).describe(*relation);
    if (const SchemaDescriptor* schema = context.catalog().schema(object))
        return "schema " + quoted_name(schema->name);
    return object_of(object, context).text();
}

Status record_new_members(StatementContext& context) {
    ExtensionScript* script = context.extension_script();
    if (!script) return {};
    ExtensionDescriptor extension = *find_extension(script->extension, context);
    for (Oid object :
         context.store().objects_at(context.store().changes().subspan(script->first_change))) {
        if (!can_be_member(object, context.catalog()))
            remove_member(extension, object);
        else if (!can_be_member(object, script->before) && !script->released.contains(object) &&
                 !extension_of_member(object, context))
            extension.members.push_back(object);
    }
    return put_extension(extension, context);
}

bool remove_member(ExtensionDescriptor& extension, Oid object) {
    std::erase_if(extension.configuration,
                  [&](const auto& entry) { return entry.table == object; });
    return std::erase(extension.members, object) > 0;
}

Status check_not_of_extension(Oid object, std::string_view described, StatementContext& context) {
    const ExtensionDescriptor* extension = extension_of_member(object, context);
    const ExtensionScript* script = context.extension_script();
    if (!extension || (script && script->extension == extension->name)) return {};
    return required_by(described, "extension " + extension->name);
}

Status check_script_may_reuse(Oid object, StatementContext& context) {
    const ExtensionScript* script = context.extension_script();
    if (!script) return {};
    const ExtensionDescriptor* extension = extension_of_member(object, context);
    if (extension && extension->name == script->extension) return {};
    const std::vector<Oid> changed =
        context.store().objects_at(context.store().changes().subspan(script->first_change));
    if (!exists_in(object, script->before) && std::ranges::count(changed, object) > 0) return {};
    return error(SqlState::kObjectNotInPrerequisiteState, "{} is not a member of extension \"{}\"",
                 describe_member(object, context), script->extension)
        .detail("An extension is not allowed to replace an object that it does not own.");
}

Status mark_configuration_table(Oid table, std::string_view condition, StatementContext& context) {
    if (!context.extension_script())
        return Error(SqlState::kFeatureNotSupported,
                     "pg_extension_config_dump() can only be called from an SQL script executed by "
                     "CREATE EXTENSION");
    const RelationPtr relation = context.catalog().relation(table);
    if (!relation)
        return error(SqlState::kUndefinedTable, "OID {} does not refer to a table", table);
    TRY(record_new_members(context));
    ExtensionDescriptor extension = *find_extension(context.extension_script()->extension, context);
    if (!remove_member(extension, table))
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "table \"{}\" is not a member of the extension being created", relation->name);
    extension.members.push_back(table);
    extension.configuration.push_back({table, std::string(condition)});
    return put_extension(extension, context);
}

}  // namespace aerolith
