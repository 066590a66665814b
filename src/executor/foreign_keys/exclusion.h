#pragma once

#include "executor/foreign_keys/foreign_keys.h"

// Enforces exclusion constraints that are not backed by a unique index. A writer locks the row's values in the columns
// compared with = until its transaction ends, and then searches for a conflicting row. Of two such writers, the second
// therefore sees the row of the first.
namespace aerolith {

/// Fails with SQLSTATE 23P01 if a written row conflicts with another. `row` holds its values for the constraint's
/// `columns`.
Status check_exclusion(const ForeignKeyUse& use, const std::vector<Value>& row,
                       InternalQueries& queries, const FormatSettings& settings);
/// Returns whether a row that is not yet written conflicts with a row of the table, and takes the lock of a writer. If
/// `needs_visible` is true, fails with 40001 unless the transaction's snapshot has the conflict too.
Result<bool> has_exclusion_conflict(const ForeignKeyUse& use, const std::vector<Value>& row,
                                    bool needs_visible, InternalQueries& queries,
                                    const FormatSettings& settings);
/// Validates a new constraint against all existing rows. Fails with SQLSTATE 23P01.
Status verify_exclusion(const ForeignKeyUse& use, InternalQueries& queries,
                        const FormatSettings& settings);

/// Returns true if `period`, a range or multirange, is empty. Returns false for NULL.
bool is_empty_period(const Value& period);
/// Returns the error (23514) for an empty period in a temporal key.
Error empty_period(const ForeignKeyUse& use);

/// Appends a non-NULL value of an index column to the lock key that serializes the checks of equal keys.
void append_claimed_value(const IndexColumn& column, const Value& value, std::string& key);

/// Followed by a strategy number, this entry of ConstraintDescriptor::operators stands for an operator of the column's
/// user-defined class. The schema of such an operator can change.
inline constexpr std::string_view kClassStrategy = "strategy ";

/// Returns the operator that `entry`, which starts with kClassStrategy, stands for. Fails with 42883 if the operator
/// has been removed from its family.
Result<const OperatorSpec*> strategy_operator(std::string_view entry, const IndexColumn& column,
                                              const Catalog& catalog);

/// Returns "OPERATOR(schema.name)" for generated SQL. Append operand_cast() to both operands.
std::string exact_operator_sql(const OperatorSpec& op, const Catalog& catalog);
/// Returns the cast of an operand of `type` to the operator's type, or an empty string. With exactly these types, the
/// operator's name cannot resolve to an operator over a domain.
std::string operand_cast(Type type, const OperatorSpec& op, const Catalog& catalog);

}  // namespace aerolith
