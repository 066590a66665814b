#include "ddl/objects/statistics_object.h"

#include "catalog/column_type.h"
#include "catalog/generated_columns.h"
#include "catalog/system_columns.h"
#include "ddl/access/authorize.h"
#include "ddl/handlers.h"
#include "ddl/objects/object_kind.h"
#include "ddl/tables/storage_clauses.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/table_builder.h"
#include "ddl/utility_binder.h"
#include "parser/ast/expressions.h"
#include "parser/ast/statistics.h"
#include "types/type_info.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

Result<RelationPtr> lock_statistics_table(const ast::RelationName& name,
                                          StatementContext& context) {
    const RelationPtr table = TRY(find_relation(name, context));
    if (table->kind == RelationKind::kForeignTable) {
        TRY(require_owner(*table, context));
        return lock_table_or_foreign(name, RelationLockMode::kShareUpdateExclusive, context);
    }
    if (!table->has_rows())
        return error(SqlState::kWrongObjectType, "cannot define statistics for relation \"{}\"",
                     table->name)
            .detail(fmt::format("This operation is not supported for {}s.",
                                relation_kind_name(table->kind)));
    return lock_indexed(name, RelationLockMode::kShareUpdateExclusive, context);
}

Status check_not_virtual_for_statistics(const ColumnDescriptor& column) {
    if (!is_virtual_column(column)) return {};
    return Error(SqlState::kFeatureNotSupported,
                 "statistics creation on virtual generated columns is not supported");
}

Status add_statistics_column(std::string_view name, const RelationDescriptor& table,
                             StatisticsDescriptor& object) {
    if (find_system_column(name))
        return Error(SqlState::kFeatureNotSupported,
                     "statistics creation on system columns is not supported");
    const ColumnDescriptor* column = table.find_column(name);
    if (!column) return undefined_column(name);
    TRY(check_not_virtual_for_statistics(*column));
    if (!has_default_order(column->type.oid))
        return error(SqlState::kFeatureNotSupported,
                     "column \"{}\" cannot be used in statistics because its type {} has no "
                     "default btree operator class",
                     name, format_type({column->type.oid}));
    if (std::ranges::count(object.columns, column->number) > 0)
        return Error(SqlState::kDuplicateColumn, "duplicate column name in statistics definition");
    object.columns.push_back(column->number);
    return {};
}

Status add_statistics_key(const ast::IndexElement& key, const RelationDescriptor& table,
                          StatisticsDescriptor& object, StatementContext& context) {
    if (!key.expr) return add_statistics_column(key.column, table, object);
    const StoredTree tree = TRY(
        define_expression(*key.expr, BoundTree::Kind::kKey, &table, context.bind_environment()));
    if (const auto* column = key.expr->try_as<ast::ColumnRef>())
        return add_statistics_column(column->parts.back(), table, object);
    for (const std::int16_t number : own_columns(tree))
        if (number > 0) TRY(check_not_virtual_for_statistics(table.column(number)));
    const Type type = TRY(UtilityBinder(context.bind_environment())
                              .bind_stored(*tree, &table, numbered_row(table)))
                          ->type;
    if (!check_column_type("", type).ok())
        return error(SqlState::kInvalidTableDefinition, "expression has pseudo-type {}",
                     format_type(type));
    for (const StoredTree& earlier : object.expressions)
        if (TRY(same_expression(earlier, table, tree, table, context)))
            return Error(SqlState::kDuplicateColumn,
                         "duplicate expression in statistics definition");
    object.expressions.push_back(tree);
    return {};
}

Result<std::string> statistics_kinds(ast::List<ast::Identifier> names) {
    for (const ast::Identifier& each : names)
        if (std::ranges::none_of(StatisticsDescriptor::kKinds,
                                 [&](const auto& kind) { return kind.second == each.name; }))
            return error(SqlState::kSyntaxError, "unrecognized statistics kind \"{}\"", each.name);
    std::string letters;
    for (const auto& [letter, name] : StatisticsDescriptor::kKinds)
        if (names.empty() || std::ranges::count(names, name, &ast::Identifier::name) > 0)
            letters += letter;
    return letters;
}

/// Stores the object under the first free name of the form table_a_b_stat.
Status put_with_chosen_name(StatisticsDescriptor& object, const RelationDescriptor& table,
                            StatementContext& context) {
    std::vector<std::string> keys(object.columns.size() + object.expressions.size(), "expr"), taken;
    for (std::size_t i = 0; i < object.columns.size(); ++i)
        keys[i] = table.column(object.columns[i]).name;
    do {
        TRY(context.cancel_token().check());
        object.name = choose_name(table.name, fmt::to_string(fmt::join(keys, "_")), "stat",
                                  kInvalidOid, context, taken);
        taken.push_back(object.name);
    } while (!TRY(put_new_object(object, context)));
    return {};
}

Status erase_group_statistics(Oid oid, StatementContext& context) {
    const Oid table = context.catalog().objects<StatisticsDescriptor>().find(oid)->table;
    TRY(context.transaction().lock_relation(table, RelationLockMode::kShareUpdateExclusive));
    const std::uint64_t read_at = context.catalog().read_at();
    TRY(context.refresh_catalog());
    context.store().set_read_at(read_at);
    const TableStatisticsPtr known = context.catalog().statistics(table);
    if (!known || !known->groups.contains(oid)) return {};
    TableStatistics others = *known;
    others.groups.erase(oid);
    std::erase_if(others.expressions, [&](const auto& entry) { return entry.first.first == oid; });
    TRY(context.store().put(table, others));
    return context.catalog_changed();
}

}  // namespace

std::vector<ObjectKind> kinds_of(std::type_identity<StatisticsDescriptor>) {
    return {{.type = ast::ObjectType::kStatistics,
             .keywords = "STATISTICS",
             .words = StatisticsDescriptor::kWords,
             .find = find_in_schema<StatisticsDescriptor>,
             .before_drop = erase_group_statistics}};
}

Result<std::string> execute_create_statistics(const ast::CreateStatisticsStatement& statement,
                                              StatementContext& context) {
    constexpr std::size_t kMaxKeys = 8;
    const RelationPtr table = TRY(lock_statistics_table(statement.table, context));
    StatisticsDescriptor object;
    object.schema = statement.name.empty()
                        ? table->schema
                        : TRY(creation_schema(relation_name(statement.name), context));
    if (statement.name.empty()) TRY(require_create(object.schema, context));
    object.owner = context.current_role();
    object.table = table->oid;
    if (statement.keys.size() > kMaxKeys)
        return error(SqlState::kTooManyColumns, "cannot have more than {} columns in statistics",
                     kMaxKeys);
    for (const ast::IndexElement& key : statement.keys)
        TRY(add_statistics_key(key, *table, object, context));
    std::ranges::sort(object.columns);
    if (statement.keys.size() > 1)
        object.kinds = TRY(statistics_kinds(statement.kinds));
    else if (object.expressions.empty())
        return Error(SqlState::kInvalidObjectDefinition,
                     "extended statistics require at least 2 columns");
    else if (!statement.kinds.empty())
        return Error(SqlState::kFeatureNotSupported,
                     "when building statistics on a single expression, statistics kinds may not be "
                     "specified");
    object.name = statement.name.base();
    if (object.name.empty())
        TRY(put_with_chosen_name(object, *table, context));
    else if (!TRY(put_new_object(object, context)))
        TRY(report_existing(object.kWords, object.name, statement.if_not_exists, context));
    return std::string("CREATE STATISTICS");
}

Result<std::string> execute_alter_statistics(const ast::AlterStatisticsStatement& statement,
                                             StatementContext& context) {
    constexpr auto kType = ast::ObjectType::kStatistics;
    const std::int16_t target = TRY(checked_statistics_target(statement.target, context));
    if (const auto object = TRY(find_object(kType, statement.object, context))) {
        TRY(require_owner(*object, context));
        StatisticsDescriptor changed =
            *context.catalog().objects<StatisticsDescriptor>().find(object->head.oid);
        changed.target = target;
        TRY(context.save(changed));
    } else {
        TRY(drop_missing_object({*find_object_kind(kType), statement.object, context},
                                statement.if_exists));
    }
    return alter_tag(kType);
}

std::vector<StatisticsDescriptor> statistics_objects(Oid table, const Catalog& catalog) {
    std::vector<StatisticsDescriptor> found;
    for (const auto& [oid, object] : catalog.objects<StatisticsDescriptor>())
        if (object->table == table) found.push_back(*object);
    return found;
}

Status copy_statistics_objects(const RelationDescriptor& model, const RelationDescriptor& table,
                               bool with_comments, StatementContext& context) {
    for (StatisticsDescriptor& copy : statistics_objects(model.oid, context.catalog())) {
        copy.schema = table.schema;
        copy.owner = table.owner;
        copy.table = table.oid;
        copy.target = -1;
        if (!with_comments) copy.comment.clear();
        for (std::int16_t& number : copy.columns)
            number = table.find_column(model.column(number).name)->number;
        std::ranges::sort(copy.columns);
        for (StoredTree& tree : copy.expressions) tree = renumbered(tree, model, table);
        TRY(put_with_chosen_name(copy, table, context));
    }
    return {};
}

}  // namespace aerolith
