#include "ddl/tables/stored_expressions.h"

#include "catalog/tree_owners.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/objects/objects.h"
#include "ddl/objects/statistics_object.h"
#include "types/type_info.h"
#include "types/user_defined/type_nesting.h"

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

/// Returns the text that names the owner of a tree in messages. `whole` is the text for its relation.
std::string tree_owner_text(const OwnedTree& owned, const std::string& whole) {
    using enum BoundTree::Kind;
    const BoundTree::Kind kind = owned.tree->kind;
    const std::string name = quoted_name(owned.name);
    if (kind == kQuery) return "rule _RETURN on " + whole;
    if (owned.address.part == kInvalidOid) return whole;
    if (kind == kKey || kind == kIndexPredicate) return "index " + name;
    if (kind == kDefault || kind == kGenerated)
        return fmt::format("default value for column {} of {}", name, whole);
    const std::string_view word = kind == kCheck              ? "constraint"
                                  : kind == kPolicy           ? "policy"
                                  : kind == kTriggerCondition ? "trigger"
                                                              : "rule";
    return fmt::format("{} {} on {}", word, name, whole);
}

/// Fails if a stored expression or a partition bound has values of the row type of `owner`, a pg_class OID.
Status check_no_stored_rows(Oid owner, StatementContext& context) {
    const Catalog& catalog = context.catalog();
    const RelationPtr table = catalog.relation(owner);
    Oid type = table ? table->row_type : kInvalidOid;
    for (const auto& [oid, each] : catalog.types())
        if (each->relation == owner) type = oid;
    const auto builds = [&](const StoredTree& tree) {
        return builds_rows_of(tree, owner, catalog);
    };
    std::string user;
    catalog.for_each_object([&]([[maybe_unused]] const auto& each) {
        if constexpr (requires { each.trees(); })
            if (std::ranges::any_of(each.trees(), builds)) user = object_of(each, context).text();
    });
    for (const auto& [oid, relation] : catalog.relations()) {
        for (const OwnedTree& owned : trees_of(*relation))
            if (builds(owned.tree))
                user = tree_owner_text(owned, DropPlan(context).describe(*relation));
        if (!relation->partition_key) continue;
        for (const IndexColumn& key : relation->partition_key->columns)
            if (type_contains(key.type.oid, type)) user = DropPlan(context).describe(*relation);
    }
    if (user.empty()) return {};
    return error(SqlState::kFeatureNotSupported, "cannot alter {} \"{}\" because {} uses {}",
                 table ? "table" : "type", table ? table->name : catalog.types().find(type)->name,
                 user, table ? "its row type" : "it");
}

/// Returns the error for a tree of `relation` that uses the column, if it cannot be bound again.
Status check_tree_allows_new_type(const OwnedTree& owned, const RelationDescriptor& relation,
                                  ObjectUse column, std::string_view name,
                                  StatementContext& context) {
    if (!depends_on(owned.tree, column, relation.oid)) return {};
    const std::string whole = DropPlan(context).describe(relation);
    const std::string user = tree_owner_text(owned, whole);
    using enum BoundTree::Kind;
    switch (owned.tree->kind) {
        case kQuery:
        case kRuleCondition:
        case kRuleAction:
            return type_is_fixed("by a view or rule", user, name);
        case kPolicy:
            return type_is_fixed("in a policy definition", user, name);
        case kExpiry:
            return type_is_fixed("in a row expiration expression", whole, name);
        case kTriggerCondition:
            return type_is_fixed("in a trigger definition", user, name);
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
    TRY(check_no_stored_rows(column.object, context));
    const Catalog& catalog = context.catalog();
    for (const auto& [oid, relation] : catalog.relations())
        for (const OwnedTree& owned : trees_of(*relation))
            TRY(check_tree_allows_new_type(owned, *relation, column, name, context));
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
        return std::ranges::any_of(
            trees, [&](const StoredTree& tree) { return depends_on(tree, column); });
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
