#include "catalog/key_equality.h"
#include "planner/bind/stored/stored_trees.h"
#include "session/state/stored_text.h"
#include "session/system_view_context.h"
#include "sysviews/information_schema/visibility_filter.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

/// Calls `visit(table, schema_name, constraint)` for every constraint of the tables that `filter` accepts.
template <class Visit>
Status visit_constraints(const Catalog& catalog, Visit&& visit, const ObjectFilter& filter = {}) {
    for (const auto& [oid, relation] : catalog.relations()) {
        if (!filter.accepts(oid, relation->name)) continue;
        const std::string& schema = catalog.schema(relation->schema)->name;
        for (const ConstraintDescriptor& constraint : relation->constraints)
            TRY(visit(*relation, schema, constraint));
    }
    return {};
}

RowBuilder& set_names(RowBuilder& row, const std::string& database, const std::string& schema,
                      const RelationDescriptor& table, const ConstraintDescriptor& constraint) {
    row.set("constraint_catalog", database)
        .set("constraint_schema", schema)
        .set("constraint_name", constraint.name);
    return row.set("table_catalog", database)
        .set("table_schema", schema)
        .set("table_name", table.name);
}

/// Returns the position, within the referenced key, of the column that a foreign key's column refers to.
std::int64_t position_in_key(const Catalog& catalog, const ConstraintDescriptor& constraint,
                             std::int64_t position) {
    const RelationPtr referenced = catalog.relation(constraint.referenced_table);
    const IndexDescriptor* index =
        referenced ? referenced->find_index(supporting_index(constraint, *referenced)) : nullptr;
    if (!index) return position;
    const std::int16_t column =
        constraint.referenced_columns[static_cast<std::size_t>(position) - 1];
    return std::ranges::find(index->columns, column, &IndexColumn::number) -
           index->columns.begin() + 1;
}

const char* constraint_word(char kind) {
    return kind == 'p'   ? "PRIMARY KEY"
           : kind == 'u' ? "UNIQUE"
           : kind == 'f' ? "FOREIGN KEY"
                         : "CHECK";
}

}  // namespace

Status produce_table_constraints(SystemViewContext& context, const ObjectFilter& filter,
                                 RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    std::string database = context.session.database_name();
    const VisibilityFilter role(context.session);
    auto emit_one = [&](const RelationDescriptor& table, const std::string& schema,
                        const ConstraintDescriptor& constraint) -> Status {
        // The SQL standard has no exclusion constraints.
        if (constraint.kind == 'x' || !role.has(table, privilege::kSelect)) return {};
        set_names(row, database, schema, table, constraint)
            .set("constraint_type", constraint_word(constraint.kind));
        row.set("is_deferrable", constraint.deferrable ? "YES" : "NO")
            .set("initially_deferred", constraint.deferred ? "YES" : "NO")
            .set("enforced", constraint.not_enforced ? "NO" : "YES");
        if (constraint.kind == 'u') {
            const IndexDescriptor* index = table.find_index(constraint.index);
            row.set("nulls_distinct", index && index->nulls_not_distinct ? "NO" : "YES");
        }
        return row.emit();
    };
    return visit_constraints(catalog, emit_one, filter);
}

Status produce_check_constraints(SystemViewContext& context, RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    std::string database = context.session.database_name();
    auto emit_one = [&](const std::string& schema, const std::string& name,
                        const std::string& clause) {
        row.set("constraint_catalog", database)
            .set("constraint_schema", schema)
            .set("constraint_name", name);
        return row.set("check_clause", clause).emit();
    };
    auto clause = [&](const StoredTree& condition, const RelationDescriptor& columns,
                      std::string_view column) -> Result<std::string> {
        if (!condition) return fmt::format("{} IS NOT NULL", column);
        return shown_expression(context.session, condition, &columns);
    };
    const VisibilityFilter role(context.session);
    for (const auto& [oid, type] : catalog.objects<TypeDescriptor>()) {
        if (!role.owns(*type)) continue;
        for (const DomainCheck& check : type->checks)
            TRY(emit_one(catalog.schema(type->schema)->name, check.name,
                         TRY(clause(check.condition, domain_row(*type), "VALUE"))));
    }
    for (const auto& [oid, relation] : catalog.relations()) {
        if (!role.owns(*relation)) continue;
        const std::string& schema = catalog.schema(relation->schema)->name;
        for (const ConstraintDescriptor& constraint : relation->constraints) {
            if (constraint.kind != 'c' && constraint.kind != 'n') continue;
            const std::string column =
                constraint.check ? "" : relation->column(constraint.columns[0]).name;
            TRY(emit_one(schema, constraint.name,
                         TRY(clause(constraint.check, *relation, column))));
        }
    }
    return {};
}

Status produce_key_column_usage(SystemViewContext& context, const ObjectFilter& filter,
                                RowBuilder& row) {
    const Catalog& catalog = context.session.catalog();
    std::string database = context.session.database_name();
    const VisibilityFilter role(context.session);
    auto emit_columns = [&](const RelationDescriptor& table, const std::string& schema,
                            const ConstraintDescriptor& constraint) -> Status {
        if (constraint.kind == 'c' || constraint.kind == 'n' || constraint.kind == 'x') return {};
        std::int64_t position = 0;
        for (std::int16_t number : constraint.columns) {
            ++position;
            if (!role.has(table, table.column(number))) continue;
            set_names(row, database, schema, table, constraint)
                .set("column_name", table.column(number).name);
            row.set("ordinal_position", position);
            if (constraint.kind == 'f')
                row.set("position_in_unique_constraint",
                        position_in_key(catalog, constraint, position));
            TRY(row.emit());
        }
        return {};
    };
    return visit_constraints(context.session.catalog(), emit_columns, filter);
}

Status produce_constraint_column_usage(SystemViewContext& context, RowBuilder& row) {
    std::string database = context.session.database_name();
    const VisibilityFilter role(context.session);
    const Catalog& catalog = context.session.catalog();
    auto emit_columns = [&](const RelationDescriptor& own, const std::string& schema,
                            const ConstraintDescriptor& constraint) -> Status {
        // For a foreign key, the referenced columns are listed.
        const bool foreign = constraint.kind == 'f';
        const RelationPtr other = foreign ? catalog.relation(constraint.referenced_table) : nullptr;
        const RelationDescriptor& table = other ? *other : own;
        if (constraint.kind == 'x' || !role.owns(table)) return {};
        for (std::int16_t number : other ? constraint.referenced_columns : constraint.columns) {
            set_names(row, database, schema, own, constraint)
                .set("column_name", table.column(number).name);
            TRY(row.set("table_schema", catalog.schema(table.schema)->name)
                    .set("table_name", table.name)
                    .emit());
        }
        return {};
    };
    return visit_constraints(catalog, emit_columns);
}

}  // namespace aerolith
