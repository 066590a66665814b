#include "planner/bind/stored/define.h"

#include "catalog/authority.h"
#include "catalog/tree_codec.h"
#include "planner/bind/argument_names.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/rule_binder.h"
#include "planner/bind/statement.h"
#include "planner/bind/stored/display_form.h"
#include "planner/bind/stored/stored_trees.h"

namespace aerolith {
namespace {

using BindingPass = std::function<Status(BindContext&, const BoundTree&)>;

/// Binds `root` twice, for execution and for display. The two resolve slightly different sets of
/// operators, and the symbol table must serve both.
template <class Root>
Result<StoredTree> define_tree(BoundTree tree, const Root& root, const RelationDescriptor* table,
                               BindEnvironment& environment, const BindingPass& for_execution) {
    ArgumentNames arguments(tree.label, tree.parameters);
    const bool is_routine = tree.kind == BoundTree::Kind::kRoutineStatement;
    environment.variables = is_routine ? &arguments : nullptr;
    environment.purpose = BindPurpose::kDescribe;
    environment.as_of_mode = AsOfMode::kNone;
    const BindingPass for_display = [&](BindContext& context, const BoundTree&) -> Status {
        TRY(bind_for_display(context, tree, root, table));
        return {};
    };
    for (const BindingPass* pass : {&for_execution, &for_display}) {
        ParameterTypes parameters(is_routine ? arguments.parameter_types() : std::vector<Oid>(),
                                  false);
        BindContext context(environment, parameters);
        const auto recording = context.symbols.record(tree);
        TRY((*pass)(context, tree));
    }
    // Unlike a query, a definition needs USAGE on the types that it names.
    const AccessChecker authority(environment.catalog, environment.database_oid);
    for (const ObjectUse& use : tree.uses)
        if (use.column == 0 && environment.catalog.types().find(use.object))
            TRY(authority.require(environment.role, AclKind::kType, use.object));
    tree.nodes = TRY(encode_tree(root));
    return std::make_shared<const BoundTree>(std::move(tree));
}

Result<StoredTree> define_expression_tree(BoundTree tree, const ast::Expr& syntax,
                                          const RelationDescriptor* table,
                                          BindEnvironment& environment) {
    return define_tree(std::move(tree), syntax, table, environment,
                       [&](BindContext& context, const BoundTree& recorded) -> Status {
                           TRY(bind_root(context, recorded, syntax, table,
                                         table ? numbered_row(*table) : std::vector<ScanColumn>()));
                           return {};
                       });
}

Result<StoredTree> define_statement_tree(BoundTree tree, const ast::Statement& syntax,
                                         BindEnvironment& environment) {
    return define_tree(std::move(tree), syntax, nullptr, environment,
                       [&](BindContext& context, const BoundTree&) -> Status {
                           TRY(bind_top_level(context, syntax));
                           return {};
                       });
}

/// The fields of an interval type decide how a literal is read: '2' is two days for INTERVAL DAY.
Status note_interval_literal(BoundTree& tree, const ast::Expr& syntax, Type target,
                             BindEnvironment& environment) {
    const auto* literal = syntax.try_as<ast::Constant>();
    if (target.oid != type_oid::kInterval || !literal ||
        literal->type != ast::Constant::Type::kString)
        return {};
    ParameterTypes parameters({}, false);
    BindContext context(environment, parameters);
    const ExprPtr value = TRY(context.coercer.coerce(
        TRY(bind_expr(context, syntax, context.new_scope(), ExprPlace::kDefault)), target,
        CastContext::kAssignment));
    const auto recording = context.symbols.record(tree);
    context.symbols.note_constant(literal->text, {target.oid}, value->value());
    return {};
}

BoundTree tree_of_rule(BoundTree::Kind kind, const RuleDescriptor& rule) {
    BoundTree tree{.kind = kind};
    if (rule.event != TriggerDescriptor::kInsert) tree.parameters.push_back({"old"});
    if (rule.event != TriggerDescriptor::kDelete) tree.parameters.push_back({"new"});
    return tree;
}

}  // namespace

Result<StoredTree> define_expression(const ast::Expr& syntax, BoundTree::Kind kind,
                                     const RelationDescriptor* table, BindEnvironment environment,
                                     Type target) {
    BoundTree tree{.kind = kind, .label = table ? table->name : "", .target = target.oid};
    TRY(note_interval_literal(tree, syntax, target, environment));
    if (kind == BoundTree::Kind::kTriggerCondition) tree.parameters = {{"old"}, {"new"}};
    return define_expression_tree(std::move(tree), syntax, table, environment);
}

Result<StoredTree> with_new_target(const BoundTree& tree, const RelationDescriptor* table,
                                   BindEnvironment environment, Oid target) {
    environment.purpose = BindPurpose::kDescribe;
    ParameterTypes parameters({}, false);
    BindContext context(environment, parameters);
    BoundTree changed = tree;
    changed.target = kInvalidOid;
    ExprPtr value = TRY(bind_stored(context, changed, table,
                                    table ? numbered_row(*table) : std::vector<ScanColumn>()));
    if (value->type.oid == type_oid::kUnknown || value->type.oid == type_oid::kRecord)
        return StoredTree();
    changed.target = target;
    const auto recording = context.symbols.record(changed);
    TRY(context.coercer.coerce(std::move(value), {target}, CastContext::kAssignment));
    return std::make_shared<const BoundTree>(changed);
}

Result<StoredTree> define_query(const ast::SelectStatement& syntax, BindEnvironment environment) {
    return define_statement_tree({.kind = BoundTree::Kind::kQuery}, syntax, environment);
}

Result<StoredTree> define_routine_statement(const ast::Statement& syntax,
                                            const FunctionDescriptor& routine,
                                            BindEnvironment environment) {
    using Kind = ast::StatementKind;
    constexpr Kind kSupported[] = {Kind::kSelect, Kind::kInsert, Kind::kUpdate, Kind::kDelete,
                                   Kind::kMerge};
    if (std::ranges::count(kSupported, syntax.kind) == 0)
        return Error(SqlState::kFeatureNotSupported,
                     "this statement is not yet supported in unquoted SQL function body");
    return define_statement_tree({.kind = BoundTree::Kind::kRoutineStatement,
                                  .label = routine.name,
                                  .parameters = input_parameters(routine)},
                                 syntax, environment);
}

Result<StoredTree> define_rule_condition(const ast::Expr& syntax, const RuleDescriptor& rule,
                                         const RelationPtr& table, BindEnvironment environment) {
    return define_expression_tree(tree_of_rule(BoundTree::Kind::kRuleCondition, rule), syntax,
                                  table.get(), environment);
}

Result<StoredTree> define_rule_action(const ast::Statement& syntax, const RuleDescriptor& rule,
                                      const RelationPtr& table, BindEnvironment environment) {
    return define_tree(tree_of_rule(BoundTree::Kind::kRuleAction, rule), syntax, table.get(),
                       environment, [&](BindContext& context, const BoundTree&) {
                           return RuleBinder::check_action(context, rule, table, syntax);
                       });
}

StoredTree define_next_value(const RelationDescriptor& sequence, const Catalog& catalog) {
    BoundTree tree = *built_in_expression(
        "nextval('sequence'::regclass)",
        sequence.sequence->is_identity ? BoundTree::Kind::kIdentity : BoundTree::Kind::kDefault);
    Symbols symbols(catalog);
    {
        const auto recording = symbols.record(tree);
        const Type regclass{type_oid::kRegclass};
        symbols.note_constant("sequence", regclass,
                              Value::of(regclass, static_cast<std::int32_t>(sequence.oid)));
    }
    return std::make_shared<const BoundTree>(std::move(tree));
}

}  // namespace aerolith
