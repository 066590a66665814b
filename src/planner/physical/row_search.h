#pragma once

#include "catalog/operator_classes/operator_class.h"
#include "planner/physical/plan.h"

namespace aerolith {

/// A condition that an inverted index evaluates: an operator on one of its columns or, if `op` is null, the AND or OR
/// of `parts`.
struct TermCondition {
    const TermOperator* op = nullptr;
    std::size_t column = 0;
    ExprPtr operand;  ///< the value searched for; it reads no columns of the scan
    /// If `op` is null: true combines `parts` with OR instead of AND. Otherwise: true if the condition is `op ANY
    /// (operand)`.
    bool any = false;
    std::vector<TermCondition> parts;
    /// False if the SQL condition is stricter than this one, so that rows must be rechecked.
    bool is_whole = true;
};

/// A search that yields a set of row keys: from an inverted index (kTerms), from any other index (kRange), or as the
/// intersection (kAll) or union (kAny) of the searches in `parts`. IndexKind::search opens the first two.
struct RowSearch {
    enum class Kind : std::uint8_t { kTerms, kRange, kAll, kAny };
    Kind kind = Kind::kTerms;
    /// The index of a kTerms or kRange search. Null means the table's own key.
    const IndexDescriptor* index = nullptr;
    TermCondition terms;
    /// For kRange: the index scan; only its `table`, `index` and `range` are set
    std::unique_ptr<PhysicalScan> range;
    std::vector<ExprPtr> conditions;  ///< for EXPLAIN: the conditions searched
    std::vector<RowSearch> parts;
    double share = 1;  ///< the estimated fraction of the table's rows
    double cost = 0;   ///< the cost of finding the keys, without reading the rows
};

/// A top-N full-text search: a sort above the scan keeps only the rows with the highest ranks.
struct RankedSearch {
    /// The index column; it stores a bound on each lexeme's contribution to the rank (fts::Impact)
    std::size_t column = 0;
    ExprPtr rank;  ///< the ts_rank() call on `column`; its tsquery is the same for all rows
    const PhysicalSort* sort = nullptr;
    /// If true, ties in rank may be resolved in favor of the rows that come first in the table.
    bool first_wins_tie = false;
};

/// If `sort` is a top-N sort by ts_rank() over an inverted-index search, sets BitmapSearch::ranked on that search.
void push_down_ranking(PhysicalSort& sort);

/// The index search of a bitmap scan, which collects row keys and then reads the rows in table order. The search may
/// return rows that do not match, so the scan's filter still includes the searched conditions.
struct BitmapSearch {
    RowSearch rows;
    /// The scan's filter without the searched conditions, for rows known to satisfy them.
    std::vector<ExprPtr> other_conditions;
    /// True if evaluating the searched conditions on a row is so expensive that it pays to find out first whether the
    /// index result is exact.
    bool is_costly = false;
    double table_rows = 0;
    /// Set for a top-N full-text search. Rows are then returned in any order, and rows that the sort would discard may
    /// be omitted.
    std::optional<RankedSearch> ranked = {};
};

}  // namespace aerolith
