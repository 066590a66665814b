#pragma once

#include "catalog/operator_classes/operator_class.h"
#include "planner/physical/plan.h"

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

/// The rows that indexes name: one index, or all or any of `parts`.
struct RowSearch {
    enum class Kind : std::uint8_t { kTerms, kRange, kAll, kAny };
    Kind kind = Kind::kTerms;
    /// Of the first two. Null: the table's own key.
    const IndexDescriptor* index = nullptr;
    TermCondition terms;
    std::unique_ptr<PhysicalScan> range;  ///< has only table, index and range
    std::vector<ExprPtr> conditions;      ///< for EXPLAIN: what it stands for
    std::vector<RowSearch> parts;
    double share = 1;  ///< of the table's rows
    double cost = 0;   ///< of naming them
};

/// A sort above the scan keeps only the rows of the highest ranks.
struct RankedSearch {
    std::size_t column = 0;  ///< of the search's one index; it has impacts
    ExprPtr rank;            ///< ts_rank() of that over the scan's slots; its query has none
    const PhysicalSort* sort = nullptr;
    /// Of rows of one rank, those may be taken that come first in the table.
    bool first_wins_tie = false;
};

/// Tells a search below the sort so, if it is one.
void push_down_ranking(PhysicalSort& sort);

/// How a scan finds its rows before it reads them, in the order of the table. That may name more
/// rows than meet the conditions, so the scan's filter still has them.
struct BitmapSearch {
    RowSearch rows;
    /// The filter without them, for rows that are known to meet them.
    std::vector<ExprPtr> other_conditions;
    /// It costs more to ask a row again than to find out that there is no need.
    bool is_costly = false;
    double table_rows = 0;
    /// With it rows come in any order, and those that the sort would drop may be missing.
    std::optional<RankedSearch> ranked = {};
};

}  // namespace aerolith
