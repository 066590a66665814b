#pragma once

#include "catalog/bound_tree.h"
#include "parser/ast/select.h"
#include "planner/bind/bind_environment.h"

// Creates stored trees, the form in which the catalog keeps views, defaults, rules and other definitions. Their names
// and literals are resolved once, using the session's search path and settings. Each function fails with the binder's
// errors, or with 0A000 for SQL that cannot be deparsed.
namespace aerolith {

/// Returns the catalog's stored form of an expression other than a rule condition. `table` is null for a default and
/// domain_row() for a domain's CHECK. `target` is the type that the value is assigned to, if any.
Result<StoredTree> define_expression(const ast::Expr& syntax, BoundTree::Kind kind,
                                     const RelationDescriptor* table, BindEnvironment environment,
                                     Type target = {});

/// Returns `tree`, a default or generation expression of `table`, with its value assigned to `target` instead. Returns
/// null if the expression takes its type from its target, as a string literal does. Fails with 42846 if there is no
/// assignment cast.
Result<StoredTree> with_new_target(const BoundTree& tree, const RelationDescriptor* table,
                                   BindEnvironment environment, Oid target);

/// Returns the catalog's stored form of the query of a view or materialized view.
Result<StoredTree> define_query(const ast::SelectStatement& syntax, BindEnvironment environment);

/// Returns the catalog's stored form of one statement of a SQL-standard function body.
Result<StoredTree> define_routine_statement(const ast::Statement& syntax,
                                            const FunctionDescriptor& routine,
                                            BindEnvironment environment);

/// Returns the catalog's stored form of a rule's WHERE condition. `rule` must have `event` and `instead` set.
Result<StoredTree> define_rule_condition(const ast::Expr& syntax, const RuleDescriptor& rule,
                                         const RelationPtr& table, BindEnvironment environment);
/// Returns the catalog's stored form of a rule action. `rule` must have `event`, `instead` and `condition` set.
Result<StoredTree> define_rule_action(const ast::Statement& syntax, const RuleDescriptor& rule,
                                      const RelationPtr& table, BindEnvironment environment);

/// Returns the catalog's stored form of nextval(sequence), the default of a serial or identity column. Its only
/// dependency is the sequence.
StoredTree define_next_value(const RelationDescriptor& sequence, const Catalog& catalog);

}  // namespace aerolith
