#pragma once

#include <optional>
#include <span>
#include <vector>

#include "planner/bind/variables.h"
#include "txn/transaction.h"
#include "types/value.h"

namespace aerolith {

struct RawStatement;

/// Names and values of the function that runs a statement.
struct Embedding {
    Variables* names = nullptr;
    const std::vector<Value>* values = nullptr;
};

/// What the innermost statement was given by who runs it. Changed by ScopedValue only, so that the
/// statement around has its own again however that one ends.
struct StatementFrame {
    bool is_in_string = false;          ///< of several statements
    bool is_whole_transaction = false;  ///< it may commit on its way
    /// For the query inside a statement that is none itself: DECLARE CURSOR, EXPLAIN, CALL.
    std::span<const Value> parameters;
    Embedding embedding;                    ///< of such a statement, too
    const RawStatement* utility = nullptr;  ///< that statement
    std::string_view utility_text;
    /// By which the STABLE functions read that it calls. Nothing: no plan runs, they take their own.
    std::optional<Snapshot> snapshot;
};

}  // namespace aerolith
