#include "catalog/object_lookup.h"
#include "catalog/system_row_types.h"
#include "functions/misc/declared_size.h"
#include "planner/bind/views/simple_view.h"
#include "session/state/stored_text.h"
#include "session/system_view_context.h"
#include "sysviews/facts.h"
#include "sysviews/information_schema/visibility_filter.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

void set_size(RowBuilder& row, const Type& type) {
    const std::pair<std::string_view, std::optional<std::int32_t>> facts[] = {
        {"character_maximum_length", character_maximum_length(type)},
        {"character_octet_length", character_octet_length(type)},
        {"numeric_precision", numeric_precision(type)},
        {"numeric_precision_radix", numeric_precision_radix(type)},
        {"numeric_scale", numeric_scale(type)},
        {"datetime_precision", datetime_precision(type)}};
    for (const auto& [column, size] : facts)
        if (size) row.set(column, *size);
}

struct TypePlace {
    std::string_view schema, name;
};

TypePlace place_of(const Catalog& catalog, const TypeInfo& type) {
    const Oid oid = type.is_array() ? type.element : type.oid;
    const TypePtr own = catalog.types().find(oid);
    const RelationPtr relation = own ? nullptr : catalog.relation_of_type(oid);
    if (const VirtualTable* system = system_table_of_type(oid)) return {system->schema, type.name};
    if (!own && !relation) return {"pg_catalog", type.name};
    return {catalog.schema(own ? own->schema : relation->schema)->name, type.name};
}

/// A domain is reported as its base type.
void set_type(RowBuilder& row, const std::string& database, const Catalog& catalog, Type type) {
    if (const TypePtr domain = catalog.types().find(type.oid); domain && domain->kind == 'd') {
        row.set("domain_catalog", database)
            .set("domain_schema", catalog.schema(domain->schema)->name)
            .set("domain_name", domain->name);
        type = domain->base;
    }
    const TypeInfo& info = type_info(type.oid);
    const TypePlace place = place_of(catalog, info);
    row.set("data_type", info.category == 'A' && info.element ? "ARRAY"
                         : place.schema != "pg_catalog"       ? "USER-DEFINED"
                                                              : format_type({type.oid}));
    set_size(row, type);
    row.set("udt_catalog", database).set("udt_schema", place.schema).set("udt_name", place.name);
}

struct Owner {
    const Catalog& catalog;
    const std::string& database;
    std::string_view schema, table;
    bool updatable;
};

void set_column(RowBuilder& row, const Owner& owner, std::int64_t number, std::string_view name,
                const Type& type, bool not_null) {
    row.set("table_catalog", owner.database)
        .set("table_schema", owner.schema)
        .set("table_name", owner.table);
    row.set("column_name", name)
        .set("ordinal_position", number)
        .set("is_nullable", not_null ? "NO" : "YES");
    set_type(row, owner.database, owner.catalog, type);
    row.set("dtd_identifier", std::to_string(number))
        .set("is_self_referencing", "NO")
        .set("is_identity", "NO");
    row.set("identity_cycle", "NO")
        .set("is_generated", "NEVER")
        .set("is_updatable", owner.updatable ? "YES" : "NO");
}

void set_identity(RowBuilder& row, const Catalog& catalog, Oid table,
                  const ColumnDescriptor& column) {
    row.set("is_identity", "YES")
        .set("identity_generation", column.identity == 'a' ? "ALWAYS" : "BY DEFAULT");
    for (const auto& [oid, relation] : catalog.relations()) {
        const auto& sequence = relation->sequence;
        if (!sequence || sequence->owner_table != table || sequence->owner_column != column.number)
            continue;
        row.set("identity_start", std::to_string(sequence->start))
            .set("identity_increment", std::to_string(sequence->increment));
        row.set("identity_maximum", std::to_string(sequence->maximum))
            .set("identity_minimum", std::to_string(sequence->minimum));
        row.set("identity_cycle", sequence->cycle ? "YES" : "NO");
    }
}

}  // namespace

Status produce_columns(SystemViewContext& context, const ObjectFilter& filter, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    std::string database = context.session.database_name();
    const VisibilityFilter role(context.session);
    for (const auto& [oid, relation] : catalog.relations()) {
        if (!filter.accepts(oid, relation->name)) continue;
        if (relation->sequence || relation->kind == RelationKind::kMaterializedView) continue;
        Owner owner{catalog, database, catalog.schema(relation->schema)->name, relation->name,
                    relation->kind == RelationKind::kTable};
        for (const ColumnDescriptor& column : relation->columns) {
            if (column.dropped || !role.has(*relation, column)) continue;
            if (relation->kind == RelationKind::kView)
                owner.updatable =
                    is_updatable(*relation, column.number, context.session.bind_environment());
            set_column(row, owner, column.number, column.name, column.type,
                       column.not_null || relation->not_null_constraint(column.number));
            if (const ObjectHead collation = collation_head(column.collation, catalog);
                !collation.name.empty())
                row.set("collation_catalog", owner.database)
                    .set("collation_schema", catalog.schema(collation.schema)->name)
                    .set("collation_name", collation.name);
            if (column.identity)
                set_identity(row, catalog, oid, column);
            else if (column.generated)
                row.set("is_generated", "ALWAYS")
                    .set("generation_expression",
                         TRY(shown_expression(context.session, column.default_value,
                                              relation.get())));
            else if (column.default_value)
                row.set("column_default",
                        TRY(shown_expression(context.session, column.default_value, nullptr)));
            TRY(row.emit());
        }
    }
    for (const SystemTableDef& fact : listed_system_tables()) {
        if (!filter.accepts(fact.oid, fact.name)) continue;
        if (!role.has(fact)) continue;
        std::int64_t number = 0;
        for (const SystemColumnDef& column : fact.columns) {
            set_column(row, {catalog, database, fact.schema, fact.name, fact.kind == 'r'}, ++number,
                       column.name, declared_type(fact, column), column.not_null);
            TRY(row.emit());
        }
    }
    return {};
}

Status produce_sequences(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    const VisibilityFilter role(context.session);
    for (const auto& [oid, relation] : catalog.relations()) {
        if (!relation->sequence || relation->sequence->is_identity || !role.has(*relation))
            continue;
        const SequenceDescriptor& sequence = *relation->sequence;
        row.set("sequence_catalog", context.session.database_name())
            .set("sequence_schema", catalog.schema(relation->schema)->name);
        row.set("sequence_name", relation->name).set("data_type", format_type({sequence.type.oid}));
        set_size(row, sequence.type);
        row.set("start_value", std::to_string(sequence.start))
            .set("minimum_value", std::to_string(sequence.minimum));
        row.set("maximum_value", std::to_string(sequence.maximum))
            .set("increment", std::to_string(sequence.increment));
        TRY(row.set("cycle_option", sequence.cycle ? "YES" : "NO").emit());
    }
    return {};
}

}  // namespace aerolith
