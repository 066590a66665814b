#pragma once

#include "catalog/bound_tree.h"
#include "parser/ast/select.h"
#include "planner/bind/bind_environment.h"

/// Creates stored trees: resolves the names and literals of a definition once, by the session's
/// search path and settings. Each function fails with the binder's errors, and with 0A000 for SQL
/// that could not be printed again.
namespace aerolith {

/// `table` is null for a default, and domain_row() for a domain's check. `target` is the type that
/// the value is assigned to, if any. Not for the conditions of rules.
Result<StoredTree> define_expression(const ast::Expr& syntax, BoundTree::Kind kind,
                                     const RelationDescriptor* table, BindEnvironment environment,
                                     Type target = {});

/// For a view or materialized view.
Result<StoredTree> define_query(const ast::SelectStatement& syntax, BindEnvironment environment);

/// For one statement of a SQL-standard body.
Result<StoredTree> define_routine_statement(const ast::Statement& syntax,
                                            const FunctionDescriptor& routine,
                                            BindEnvironment environment);

/// `rule` needs its event and `instead`; an action also needs the rule's condition.
Result<StoredTree> define_rule_condition(const ast::Expr& syntax, const RuleDescriptor& rule,
                                         const RelationPtr& table, BindEnvironment environment);
Result<StoredTree> define_rule_action(const ast::Statement& syntax, const RuleDescriptor& rule,
                                      const RelationPtr& table, BindEnvironment environment);

/// Returns nextval(sequence), the default of a serial or identity column. Its only use is the
/// sequence.
StoredTree define_next_value(const RelationDescriptor& sequence, const Catalog& catalog);

}  // namespace aerolith
