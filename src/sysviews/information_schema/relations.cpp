#include "planner/bind/views/simple_view.h"
#include "session/state/stored_text.h"
#include "session/system_view_context.h"
#include "sysviews/facts.h"
#include "sysviews/information_schema/visibility_filter.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

const char* yes_or_no(bool truth) {
    return truth ? "YES" : "NO";
}

Status emit_table(RowBuilder& row, const std::string& database, std::string_view schema,
                  std::string_view name, char kind, bool insertable,
                  const TypeDescriptor* type = nullptr) {
    row.set("table_catalog", database).set("table_schema", schema).set("table_name", name);
    row.set("table_type", kind == 'v'   ? "VIEW"
                          : kind == 'f' ? "FOREIGN"
                                        : "BASE TABLE")
        .set("is_insertable_into", yes_or_no(insertable));
    if (type)
        row.set("user_defined_type_catalog", database).set("user_defined_type_name", type->name);
    return row.set("is_typed", yes_or_no(type != nullptr)).emit();
}

}  // namespace

Status produce_schemata(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    const VisibilityFilter role(context.session);
    for (const auto& [oid, schema] : catalog.schemas()) {
        if (!role.has(*schema)) continue;
        const RoleDescriptor* owner = catalog.role(schema->owner);
        row.set("catalog_name", context.session.database_name()).set("schema_name", schema->name);
        TRY(row.set("schema_owner", owner ? std::string_view(owner->name) : std::string_view())
                .emit());
    }
    return {};
}

Status produce_tables(SystemViewContext& context, const ObjectFilter& filter, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    const VisibilityFilter role(context.session);
    for (const auto& [oid, relation] : catalog.relations()) {
        if (!filter.accepts(oid, relation->name)) continue;
        if (relation->sequence || relation->kind == RelationKind::kMaterializedView) continue;
        if (!role.has(*relation)) continue;
        const TypePtr type = catalog.types().find(relation->of_type);
        if (type) row.set("user_defined_type_schema", catalog.schema(type->schema)->name);
        TRY(emit_table(row, context.session.database_name(), catalog.schema(relation->schema)->name,
                       relation->name, static_cast<char>(relation->kind),
                       is_insertable(*relation, context.session.bind_environment()), type.get()));
    }
    for (const SystemTableDef& fact : listed_system_tables()) {
        if (!filter.accepts(fact.oid, fact.name)) continue;
        if (!role.has(fact)) continue;
        TRY(emit_table(row, context.session.database_name(), fact.schema, fact.name, fact.kind,
                       fact.kind == 'r'));
    }
    return {};
}

Status produce_views(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    const VisibilityFilter role(context.session);
    for (const auto& [oid, relation] : catalog.relations()) {
        if (relation->kind != RelationKind::kView || !role.has(*relation)) continue;
        row.set("table_catalog", context.session.database_name())
            .set("table_schema", catalog.schema(relation->schema)->name);
        const std::string_view option = relation->option("check_option");
        row.set("table_name", relation->name)
            .set("check_option", option.empty()      ? "NONE"
                                 : option == "local" ? "LOCAL"
                                                     : "CASCADED");
        if (role.owns(*relation))
            row.set("view_definition", TRY(shown_view(context.session, *relation)));
        const char* updatable =
            yes_or_no(is_updatable(*relation, 0, context.session.bind_environment()));
        const std::uint8_t instead = relation->instead_of();
        row.set("is_updatable", updatable)
            .set("is_insertable_into",
                 yes_or_no(is_insertable(*relation, context.session.bind_environment())))
            .set("is_trigger_updatable", yes_or_no(instead & TriggerDescriptor::kUpdate))
            .set("is_trigger_deletable", yes_or_no(instead & TriggerDescriptor::kDelete))
            .set("is_trigger_insertable_into", yes_or_no(instead & TriggerDescriptor::kInsert));
        TRY(row.emit());
    }
    return {};
}

}  // namespace aerolith
