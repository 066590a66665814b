#pragma once

#include "planner/physical/path.h"

// Finds the conditions that restrict a column of an ordered index.
namespace aerolith {

/// One column of an ordered key: an index key or the table's row key.
struct KeyColumn {
    std::int16_t number = 0;
    Type type;
    bool descending = false;
    bool nulls_first = false;
    const Expr* expr = nullptr;  ///< set for an expression index column
    bool not_null = false;
    bool is_spatial = false;
    std::string_view collation = {};  ///< if set, keys are in this collation's order, not bytewise
    /// If set, the key is the column's comparison key under this KeyRule, and so are the values of its bounds.
    std::string_view comparison_rule = {};
};

/// The restriction that one condition puts on a key column.
struct KeyBound {
    enum class Kind : std::uint8_t { kEqual, kAnyOf, kIsNull, kIsNotNull, kLow, kHigh };
    Kind kind = Kind::kEqual;
    std::size_t condition = 0;  ///< the index of the condition in the scan's ConditionList
    /// The value that the key column is compared with, which reads no column of the scan. An array for kAnyOf; null for
    /// the two NULL tests.
    ExprPtr value = nullptr;
    bool inclusive = true;
    /// False if the bound also admits keys that do not meet the condition.
    bool is_exact = true;
};

/// Returns the bounds that the conditions put on `key`. `columns` are those of the scan.
std::vector<KeyBound> key_bounds(std::span<const ScanColumn> columns,
                                 const ConditionList& conditions, const KeyColumn& key);

/// For a row comparison such as (a, b, c) > (1, 2, 3) whose first pair is on key[0], returns the values that extend the
/// bound to the next columns of `key`: 2 and 3. Returns an empty vector unless the comparison starts with `first_value`
/// and is a lower bound (if `is_low`) or an upper bound (if not).
std::vector<ExprPtr> row_bound_rest(std::span<const ScanColumn> columns, const Expr& condition,
                                    std::span<const KeyColumn> key, const Expr& first_value,
                                    bool is_low);

/// Returns whether the expression is the key column, and compares as the column does.
bool is_key(std::span<const ScanColumn> columns, const Expr& expr, const KeyColumn& key);

/// Returns whether sorting by the key column also sorts by `expr`.
bool is_order_of(std::span<const ScanColumn> columns, const Expr& expr, const KeyColumn& key);

/// Returns whether the expression can be computed once, before the scan reads its first row.
bool usable_bound(std::span<const ScanColumn> columns, const Expr& expr);

/// Returns whether a condition requires the key column to equal one value or to be NULL.
bool is_fixed_key(std::span<const ScanColumn> columns, const ConditionList& conditions,
                  const KeyColumn& key);

/// Returns whether `expr` has a single value throughout the scan, for example because of a condition `expr = value`.
bool is_fixed_by(std::span<const ScanColumn> columns, const ConditionList& conditions,
                 const Expr& expr);

}  // namespace aerolith
