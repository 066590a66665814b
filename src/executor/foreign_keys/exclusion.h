#pragma once

#include "executor/foreign_keys/foreign_keys.h"

/// Exclusion constraints that no unique index keeps. Who writes a row claims its values of the columns
/// that are compared by = until its transaction ends, and then looks for a row in conflict with it; so
/// of two such writers the second sees the row of the first.
namespace aerolith {

/// 23P01. `row`: the values of the constraint's `columns` in a row that was written.
Status check_exclusion(const ForeignKeyUse& use, const std::vector<Value>& row,
                       InternalQueries& queries, const FormatSettings& settings);
/// The same for all rows, of a new constraint.
Status verify_exclusion(const ForeignKeyUse& use, InternalQueries& queries,
                        const FormatSettings& settings);

}  // namespace aerolith
