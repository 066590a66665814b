#include "ddl/tables/stored_expressions.h"

#include "catalog/tree_owners.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/objects/objects.h"
#include "ddl/objects/statistics_object.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Resolves the printed form of `tree` for the new column types, as PostgreSQL does for checks and indexes.
Result<StoredTree> defined_again(const BoundTree& tree, const RelationDescriptor& before,
                                 const RelationDescriptor& table, Oid target,
                                 CatalogView& session) {
    const bool has_row = tree.kind != BoundTree::Kind::kDefault;
    const std::string sql = TRY(print_tree(tree, &before, portable_sql(session)));
    const std::shared_ptr<const ast::Expr> syntax = TRY(Parser().parse_expression(sql));
    BindEnvironment environment = session.bind_environment();
    environment.search_path = {kPgCatalogSchema};
    Result<StoredTree> again =
        define_expression(*syntax, tree.kind, has_row ? &table : nullptr, environment, {target});
    // The position would refer to the printed text.
    if (!again.ok()) again.error().diagnostic().position = -1;
    return again;
}

/// The value of a default does not depend on the column's type, so its names keep their meaning.
Result<StoredTree> default_for_new_type(const ColumnDescriptor& column,
                                        const RelationDescriptor& before,
                                        const RelationDescriptor& table, CatalogView& session) {
    const BoundTree& tree = *column.default_value;
    StoredTree value = TRY(with_new_target(tree, column.generated ? &before : nullptr,
                                           session.bind_environment(), column.type.oid));
    if (value) return value;
    return defined_again(tree, before, table, column.type.oid, session);
}

Error type_is_fixed(std::string_view reason, std::string_view user, std::string_view column) {
    return error(SqlState::kFeatureNotSupported, "cannot alter type of a column used {}", reason)
        .detail(fmt::format("{} depends on column \"{}\"", user, column));
}

/// Returns whether the tree has a constant or cast of the row type of `owner`, or of an array of it.
bool builds_rows_of(const StoredTree& tree, Oid owner, const Catalog& catalog) {
    if (!tree || !tree->rows.contains(owner)) return false;
    return std::ranges::any_of(tree->uses, [&](const ObjectUse& use) {
        const TypeInfo* info = use.column == 0 ? find_type(use.object) : nullptr;
        if (!info) return false;
        const Oid type = info->is_array() ? info->element : info->oid;
        const TypePtr composite = catalog.types().find(type);
        const RelationPtr table = catalog.relation_of_type(type);
        return (composite && composite->relation == owner) || (table && table->oid == owner);
    });
}

/// Returns the error for a tree of `relation` that uses the column, if it cannot be bound again.
Status check_tree_allows_new_type(const OwnedTree& owned, const RelationDescriptor& relation,
                                  ObjectUse column, std::string_view name,
                                  StatementContext& context) {
    if (!depends_on(owned.tree, column, relation.oid)) return {};
    const std::string whole = DropPlan(context).describe(relation);
    const auto part = [&](std::string_view word) {
        return fmt::format("{} {} on {}", word, quoted_name(owned.name), whole);
    };
    using enum BoundTree::Kind;
    switch (owned.tree->kind) {
        case kQuery:
            return type_is_fixed("by a view or rule", "rule _RETURN on " + whole, name);
        case kRuleCondition:
        case kRuleAction:
            return type_is_fixed("by a view or rule", part("rule"), name);
        case kPolicy:
            return type_is_fixed("in a policy definition", part("policy"), name);
        case kExpiry:
            return type_is_fixed("in a row expiration expression", whole, name);
        case kTriggerCondition:
            return type_is_fixed("in a trigger definition", part("trigger"), name);
        case kGenerated:
            return Error(SqlState::kFeatureNotSupported,
                         "cannot alter type of a column used by a generated column")
                .detail(fmt::format("Column \"{}\" is used by generated column \"{}\".", name,
                                    owned.name));
        default:
            if (!depends_on(owned.tree, column)) return {};
            return type_is_fixed("in a stored expression", whole, name);
    }
}

}  // namespace

PrintOptions portable_sql(CatalogView& session) {
    return {.names = {session.catalog(), {}}, .eval = session.eval(), .has_standard_formats = true};
}

Result<bool> same_expression(const StoredTree& one, const RelationDescriptor& table_of_one,
                             const StoredTree& other, const RelationDescriptor& table_of_other,
                             CatalogView& session) {
    if (!one || !other) return one == other;
    const PrintOptions options = portable_sql(session);
    const std::string sql = TRY(print_tree(*one, &table_of_one, options));
    return sql == TRY(print_tree(*other, &table_of_other, options));
}

Status rebind_for_new_types(const RelationDescriptor& before, RelationDescriptor& table,
                            std::span<const std::int16_t> columns, StatementContext& session) {
    const auto rebind = [&](StoredTree& tree) -> Status {
        if (std::ranges::any_of(columns, [&](std::int16_t column) {
                return depends_on(tree, {table.oid, column}, table.oid);
            }))
            tree = TRY(defined_again(*tree, before, table, kInvalidOid, session));
        return {};
    };
    for (const std::int16_t column : columns) {
        ColumnDescriptor& changed = table.columns[static_cast<std::size_t>(column) - 1];
        if (!changed.default_value || changed.identity) continue;
        Result<StoredTree> value = default_for_new_type(changed, before, table, session);
        if (!value.ok() && value.error().state() == SqlState::kCannotCoerce)
            return error(SqlState::kDatatypeMismatch,
                         "{} for column \"{}\" cannot be cast automatically to type {}",
                         changed.generated ? "generation expression" : "default", changed.name,
                         format_type(changed.type));
        changed.default_value = TRY(std::move(value));
    }
    for (ConstraintDescriptor& constraint : table.constraints) TRY(rebind(constraint.check));
    for (IndexDescriptor& index : table.indexes) {
        for (IndexColumn& key : index.columns) TRY(rebind(key.expression));
        TRY(rebind(index.predicate));
    }
    for (StatisticsDescriptor& object : statistics_objects(table.oid, session.catalog())) {
        for (StoredTree& tree : object.expressions) TRY(rebind(tree));
        if (!object.expressions.empty()) TRY(session.store().put(object));
    }
    return {};
}

Status check_type_may_change(ObjectUse column, std::string_view name, StatementContext& context) {
    const Catalog& catalog = context.catalog();
    for (const auto& [oid, relation] : catalog.relations())
        for (const OwnedTree& owned : trees_of(*relation)) {
            TRY(check_tree_allows_new_type(owned, *relation, column, name, context));
            if (builds_rows_of(owned.tree, column.object, catalog))
                return type_is_fixed("in a stored expression",
                                     DropPlan(context).describe(*relation), name);
        }
    if (const RelationPtr table = catalog.relation(column.object)) {
        for (const TriggerDescriptor& trigger : table->triggers)
            if (std::ranges::count(trigger.columns, column.column) > 0)
                return type_is_fixed("in a trigger definition",
                                     fmt::format("trigger {} on {}", quoted_name(trigger.name),
                                                 DropPlan(context).describe(*table)),
                                     name);
    }
    for (const auto& [oid, entry] : catalog.objects<PublicationTableDescriptor>())
        if (entry->table == column.object && entry->needed_columns().contains(column.column))
            return type_is_fixed("by a publication WHERE clause", object_of(*entry, context).text(),
                                 name);
    const auto any_depends = [&](const std::vector<StoredTree>& trees) {
        return std::ranges::any_of(trees, [&](const StoredTree& tree) {
            return depends_on(tree, column) || builds_rows_of(tree, column.object, catalog);
        });
    };
    for (const auto& [oid, routine] : catalog.routines())
        if (any_depends(routine->descriptor.trees()))
            return type_is_fixed("by a function or procedure",
                                 object_of(routine->descriptor, context).text(), name);
    for (const auto& [oid, object] : catalog.objects<StatisticsDescriptor>())
        if (any_depends(object->trees()))
            return type_is_fixed("in a stored expression", object_of(*object, context).text(),
                                 name);
    for (const auto& [oid, type] : catalog.types())
        if (any_depends(type->trees()))
            return type_is_fixed("by a domain", object_of(*type, context).text(), name);
    return {};
}

std::vector<Oid> indexes_reading(const RelationDescriptor& table, std::int16_t column) {
    const auto reads = [&](const StoredTree& tree) {
        return depends_on(tree, {table.oid, column}, table.oid);
    };
    std::vector<Oid> found;
    for (const IndexDescriptor& index : table.indexes)
        if (reads(index.predicate) ||
            std::ranges::any_of(index.columns, reads, &IndexColumn::expression))
            found.push_back(index.oid);
    return found;
}

std::vector<std::string> generated_from(const RelationDescriptor& table, std::int16_t column) {
    std::vector<std::string> found;
    for (const ColumnDescriptor& candidate : table.columns)
        if (candidate.generated &&
            depends_on(candidate.default_value, {table.oid, column}, table.oid))
            found.push_back(candidate.name);
    return found;
}

}  // namespace aerolith
