#include "parser/ast/rule.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/handlers.h"
#include "ddl/inner_query.h"
#include "ddl/names.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/referencing.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/table_builder.h"
#include "ddl/tables/table_parts.h"
#include "executor/foreign_keys/foreign_keys.h"
#include "planner/bind/binder.h"
#include "planner/bind/stored/define.h"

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
        {std::ranges::count(table.constraints, 'n', &ConstraintDescriptor::kind) <
                 std::ssize(table.constraints) ||
             table.expiry || table.of_type,
         "has constraints"},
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

/// Executes CREATE RULE "_RETURN" AS ON SELECT, with which old versions of pg_dump turn an empty table into a view that is
/// part of a dependency cycle. Fails with 55000 if the table has rows or features that a view cannot have.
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

Status define_rule(const ast::CreateRuleStatement& statement, const RelationPtr& table,
                   RuleDescriptor& rule, StatementContext& context) {
    if (!statement.condition.empty()) {
        const auto condition = TRY(Parser().parse_expression(statement.condition));
        rule.condition =
            TRY(define_rule_condition(*condition, rule, table, context.bind_environment()));
    }
    for (std::string_view text : statement.actions) {
        const RawStatement action = TRY(Parser().parse(text)).front();
        rule.actions.push_back(
            TRY(define_rule_action(*action.statement, rule, table, context.bind_environment())));
    }
    return {};
}

}  // namespace

Status TableAlteration::enable_rule(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    const auto rule = std::ranges::find(changed.rules, command.name, &RuleDescriptor::name);
    if (rule == changed.rules.end())
        return error(SqlState::kUndefinedObject, "rule \"{}\" for relation \"{}\" does not exist",
                     command.name, changed.name);
    rule->enabled = firing_mode(command);
    return save(changed);
}

Result<std::string> execute_create_rule(const ast::CreateRuleStatement& statement,
                                        StatementContext& context) {
    using Kind = ast::StatementKind;
    if (statement.event == Kind::kSelect) {
        if (Status made = convert_to_view(statement, context); !made.ok())
            return without_position(made.take_error());
        return std::string("CREATE RULE");
    }
    TRY(require_owner(*TRY(find_relation(statement.table, context)), context));
    RelationPtr table =
        TRY(lock_table_or_view(statement.table, RelationLockMode::kAccessExclusive, context));
    TRY(check_rule_name(*table, statement.name));
    RuleDescriptor rule{TRY(context.new_oid()), std::string(statement.name)};
    rule.event = statement.event == Kind::kInsert   ? TriggerDescriptor::kInsert
                 : statement.event == Kind::kUpdate ? TriggerDescriptor::kUpdate
                                                    : TriggerDescriptor::kDelete;
    rule.instead = statement.instead;
    if (Status defined = define_rule(statement, table, rule, context); !defined.ok())
        return without_position(defined.take_error());
    RelationDescriptor changed = *table;
    auto place = std::ranges::lower_bound(changed.rules, rule.name, {}, &RuleDescriptor::name);
    if (place != changed.rules.end() && place->name == rule.name) {
        if (!statement.replace)
            return error(SqlState::kDuplicateObject,
                         "rule \"{}\" for relation \"{}\" already exists", place->name,
                         table->name);
        std::tie(rule.oid, rule.enabled, rule.comment) =
            std::tie(place->oid, place->enabled, place->comment);
        place = changed.rules.erase(place);
    }
    changed.rules.insert(place, std::move(rule));
    TRY(context.save(changed));
    return std::string("CREATE RULE");
}

}  // namespace aerolith
