#include "ddl/tables/select_rule.h"

#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/inner_query.h"
#include "ddl/names.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/referencing.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/table_builder.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "planner/bind/binder.h"

namespace aerolith {
namespace {

Status check_may_become_view(const RelationDescriptor& table, StatementContext& context) {
    const Catalog& catalog = context.catalog();
    if (table.partition_key || table.partition_bound)
        return error(SqlState::kWrongObjectType, "cannot convert {} \"{}\" to a view",
                     table.partition_key ? "partitioned table" : "partition", table.name);
    bool is_referenced = false;
    catalog.for_each_object([&]<class Descriptor>([[maybe_unused]] const Descriptor& each) {
        if constexpr (AttachedDescriptor<Descriptor>) is_referenced |= each.table == table.oid;
    });
    const auto is_plain = [](const ColumnDescriptor& column) {
        return !column.dropped && !column.generated && !column.identity;
    };
    const std::pair<bool, std::string_view> obstacles[] = {
        {!table.indexes.empty(), "has indexes"},
        {!table.triggers.empty(), "has triggers"},
        {!catalog.children(table.oid).empty(), "has child tables"},
        {!table.parents.empty(), "has parent tables"},
        {table.row_security, "has row security enabled"},
        {!table.policies.empty(), "has row security policies"},
        {!table.constraints.empty() || table.expiry || table.of_type, "has constraints"},
        {!std::ranges::all_of(table.columns, is_plain), "has dropped or generated columns"},
        {is_referenced, "has statistics objects or publications"}};
    const auto refused = [&](std::string_view reason) {
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "could not convert table \"{}\" to a view because it {}", table.name, reason);
    };
    for (const auto& [applies, reason] : obstacles)
        if (applies) return refused(reason);
    const std::string sql = fmt::format("SELECT 1 FROM ONLY {} LIMIT 1",
                                        portable_sql(context).names.relation(table.oid));
    if (TRY(context.internal_queries().inspect({table.oid}, sql, {})) > 0)
        return refused("is not empty");
    return {};
}

}  // namespace

Status convert_to_view(const ast::CreateRuleStatement& statement, StatementContext& context) {
    std::vector<RawStatement> parsed;
    if (statement.actions.size() == 1) parsed = TRY(Parser().parse(statement.actions[0]));
    const auto* query =
        parsed.empty() ? nullptr : parsed[0].statement->try_as<ast::SelectStatement>();
    const RelationPtr named = TRY(find_relation(statement.table, context));
    TRY(require_owner(*named, context));
    if (named->kind == RelationKind::kView && !statement.replace)
        return error(SqlState::kObjectNotInPrerequisiteState, "\"{}\" is already a view",
                     named->name);
    if (!query || query->into || !statement.instead || !statement.condition.empty() ||
        statement.name != "_RETURN" || named->kind != RelationKind::kTable)
        return not_supported("this rule ON SELECT").hint("Use CREATE OR REPLACE VIEW.");
    if (query->with)
        for (const ast::CommonTableExpr& item : query->with->expressions)
            if (item.query->kind != ast::StatementKind::kSelect)
                return Error(SqlState::kFeatureNotSupported,
                             "rules on SELECT must not contain data-modifying statements in WITH");
    const RelationPtr table =
        TRY(lock_table(statement.table, RelationLockMode::kAccessExclusive, context));
    TRY(require_unused(*table, "CREATE RULE", context));
    const BoundStatement bound = TRY(bind_and_lock(
        [&] {
            BindEnvironment environment = context.bind_environment(BindPurpose::kDescribe);
            return bind_statement(*query, environment, {});
        },
        context));
    TRY(check_may_become_view(*table, context));
    const auto matches = [](const ResultField& field, const ColumnDescriptor& column) {
        return field.name == column.name && field.type.oid == column.type.oid;
    };
    if (!std::ranges::equal(bound.fields, table->columns, matches))
        return error(SqlState::kInvalidObjectDefinition,
                     "SELECT rule's target list does not match the columns of \"{}\"", table->name);
    RelationDescriptor view;
    static_cast<ObjectHead&>(view) = *table;
    view.kind = RelationKind::kView;
    std::tie(view.row_type, view.row_array, view.columns, view.next_column, view.rules,
             view.temporary) = std::tie(table->row_type, table->row_array, table->columns,
                                        table->next_column, table->rules, table->temporary);
    for (ColumnDescriptor& column : view.columns) column.not_null = false;
    view.query = TRY(define_query(*query, context.bind_environment()));
    drop_storage(*table, context);
    TRY(context.store().erase(ObjectClass::kStatistics, view.oid));
    return context.save(view);
}

Status check_rule_name(const RelationDescriptor& table, std::string_view name) {
    if (name != "_RETURN") return {};
    if (table.has_query())
        return error(SqlState::kDuplicateObject,
                     "rule \"_RETURN\" for relation \"{}\" already exists", table.name);
    return error(SqlState::kInvalidObjectDefinition,
                 "non-view rule for \"{}\" must not be named \"_RETURN\"", table.name);
}

}  // namespace aerolith
