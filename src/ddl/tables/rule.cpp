
#include "parser/ast/rule.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/handlers.h"
#include "ddl/names.h"
#include "ddl/tables/select_rule.h"
#include "planner/bind/stored/define.h"

namespace aerolith {
namespace {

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
