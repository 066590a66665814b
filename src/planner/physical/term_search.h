#pragma once

#include "catalog/operator_classes/operator_class.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// A condition that an inverted index serves: an operator over one of its columns, or else AND or
/// OR of `parts`.
struct TermCondition {
    const TermOperator* op = nullptr;
    std::size_t column = 0;
    ExprPtr operand;  ///< has no slots, as the bounds of an IndexRange
    /// OR instead of AND; of an operator: it is `op ANY (operand)`.
    bool any = false;
    std::vector<TermCondition> parts;
    /// False: the SQL asks more than this.
    bool is_whole = true;
};

/// How a scan finds its rows in an inverted index. That may name more rows than meet the condition,
/// so the scan's filter still has it.
struct TermSearch {
    TermCondition condition;
    /// The filter without it, for rows that are known to meet it.
    std::vector<ExprPtr> other_conditions;
    /// It costs more to ask a row again than to find out that there is no need.
    bool is_costly = false;
};

}  // namespace aerolith
