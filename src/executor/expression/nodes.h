#pragma once

#include "executor/expression/evaluator.h"

namespace aerolith {

/// Like make_evaluators(), for the arguments of an expression that keeps no pointer into their values after evaluation.
/// A large variable, such as a PL/pgSQL array, is then not copied for each evaluation.
std::vector<EvaluatorPtr> make_argument_nodes(const std::vector<ExprPtr>& exprs,
                                              ExecContext& context);

// The factories of the expression kinds, to which make_evaluator() dispatches.
EvaluatorPtr make_function_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_variadic_node(const Expr& expr, ExecContext& context);
/// Returns an evaluator of JSON_VALUE or JSON_QUERY that computes a DEFAULT only for the rows that need it. Returns
/// nullptr for another function, or if the defaults are constants.
EvaluatorPtr make_json_default_node(const Expr& expr, ExecContext& context);
/// Returns the evaluator of a call of kMaskedValueFunction.
EvaluatorPtr make_mask_node(const Expr& expr, ExecContext& context);
/// Returns the evaluator of a call of kOrderKeyFunction or kOrderOperandFunction that the binder generated, and null for
/// any other call.
EvaluatorPtr make_order_key_node(const Expr& call, ExecContext& context);
EvaluatorPtr make_logic_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_boolean_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_distinct_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_case_node(const Expr& expr, ExecContext& context);
/// Returns an evaluator that finds the branch of a CASE by hash lookup, or nullptr unless the CASE compares one value
/// with many constants.
EvaluatorPtr make_hashed_case_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_coalesce_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_min_max_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_null_if_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_any_all_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_in_out_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_typmod_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_array_cast_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_row_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_field_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_array_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_subscript_node(const Expr& expr, ExecContext& context);
EvaluatorPtr make_subquery_node(const Expr& expr, ExecContext& context);

}  // namespace aerolith
