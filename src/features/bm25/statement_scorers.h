#pragma once

#include "executor/expression/evaluator.h"
#include "features/bm25/score_call.h"
#include "features/bm25/scorer.h"

namespace aerolith {

using Bm25ScorerPtr = std::shared_ptr<const Bm25Scorer>;

/// Returns the scorer of a call of <@> whose right operand has the bytes `operand`. A statement reads the statistics of
/// each query once, at its snapshot. Fails with 42704 if the query has no index, with 42P01 or 42809 if it names
/// no bm25 index, and with 42501 if the role cannot read the indexed columns.
Result<Bm25ScorerPtr> scorer_of_call(const Expr& call, std::string_view operand,
                                     ExecContext& context);

/// Implements NativeFunction::make_evaluator for <@>.
EvaluatorPtr make_score_evaluator(const Expr& call, ExecContext& context);

}  // namespace aerolith
