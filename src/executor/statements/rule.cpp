#include "executor/statements/rule.h"

#include "executor/statements/authorize.h"
#include "executor/statements/drop_plan.h"
#include "executor/statements/handlers.h"
#include "executor/statements/names.h"
#include "executor/statements/table_alteration.h"
#include "parser/ast/rule.h"
#include "planner/bind/rule_binder.h"

namespace aerolith {

Status check_no_rule_names(ObjectUse used, std::string_view change, StatementContext& context) {
    for (const auto& [oid, table] : context.catalog().relations()) {
        for (const RuleDescriptor& rule : table->rules) {
            if (std::ranges::count(rule.depends_on, used) == 0) continue;
            return error(SqlState::kFeatureNotSupported, "cannot {} {} used by a view or rule",
                         change, used.column ? "a column" : "an object")
                .detail(fmt::format("rule {} on {} depends on it.", rule.name,
                                    DropPlan(context).describe(*table)))
                .hint("Drop the rule, and make it again afterwards.");
        }
    }
    return {};
}

Status TableAlteration::enable_rule(const ast::AlterTableCommand& command) {
    RelationDescriptor changed = *table_;
    const auto rule = std::ranges::find(changed.rules, command.name, &RuleDescriptor::name);
    if (rule == changed.rules.end())
        return error(SqlState::kUndefinedObject, "rule \"{}\" for relation \"{}\" does not exist",
                     command.name, changed.name);
    rule->enabled = firing_mode(command);
    return save(changed);
}

Result<std::string> execute_create_rule(const ast::Statement& syntax, StatementContext& context) {
    using Kind = ast::StatementKind;
    const auto& statement = syntax.as<ast::CreateRuleStatement>();
    if (statement.event == Kind::kSelect)
        return not_supported("a rule ON SELECT").hint("Use CREATE OR REPLACE VIEW.");
    TRY(require_owner(*TRY(find_relation(statement.table, context)), context));
    RelationPtr table =
        TRY(lock_table_or_view(statement.table, RelationLockMode::kAccessExclusive, context));
    RuleDescriptor rule{TRY(context.new_oid()), std::string(statement.name)};
    rule.event = statement.event == Kind::kInsert   ? TriggerDescriptor::kInsert
                 : statement.event == Kind::kUpdate ? TriggerDescriptor::kUpdate
                                                    : TriggerDescriptor::kDelete;
    rule.instead = statement.instead;
    rule.condition_sql = statement.condition;
    rule.actions_sql.assign(statement.actions.begin(), statement.actions.end());
    Result<RuleDescriptor> complete =
        RuleBinder::complete(std::move(rule), table, context.bind_environment());
    if (!complete.ok()) return without_position(complete.take_error());
    RelationDescriptor changed = *table;
    auto place = std::ranges::lower_bound(changed.rules, complete->name, {}, &RuleDescriptor::name);
    if (place != changed.rules.end() && place->name == complete->name) {
        if (!statement.replace)
            return error(SqlState::kDuplicateObject,
                         "rule \"{}\" for relation \"{}\" already exists", place->name,
                         table->name);
        std::tie(complete->oid, complete->enabled, complete->comment) =
            std::tie(place->oid, place->enabled, place->comment);
        place = changed.rules.erase(place);
    }
    changed.rules.insert(place, std::move(*complete));
    TRY(context.store().put(changed));
    TRY(context.catalog_changed());
    return std::string("CREATE RULE");
}

}  // namespace aerolith
