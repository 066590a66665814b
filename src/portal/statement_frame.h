#pragma once

#include <optional>
#include <span>
#include <vector>

#include "planner/bind/variables.h"
#include "txn/transaction.h"
#include "types/value.h"

namespace aerolith {

struct PlanReport;
struct RawStatement;

/// The variable names and values of the function that runs a statement.
struct Embedding {
    Variables* names = nullptr;
    const std::vector<Value>* values = nullptr;
};

/// The context that the innermost running statement received from its caller. Change it only through ScopedValue, so
/// that the enclosing statement's frame is restored however the inner one ends.
struct StatementFrame {
    bool is_multi_statement = false;  ///< part of a multi-statement query string
    bool is_sole_statement = false;   ///< the statement may commit midway
    /// The parameters for the query inside a utility statement: DECLARE CURSOR, EXPLAIN or CALL.
    std::span<const Value> parameters;
    Embedding embedding;  ///< the routine variables that a utility statement's query sees
    const RawStatement* utility = nullptr;  ///< the running utility statement
    std::string_view utility_text;
    std::string_view
        query_string;  ///< the Query message that contains the utility statement, if any
    /// The snapshot for the STABLE functions that the statement calls. nullopt if no plan is running; they then take
    /// their own.
    std::optional<Snapshot> snapshot;
    /// Set by EXPLAIN ANALYZE of a utility statement, to receive the measurements of its plan.
    PlanReport* report = nullptr;
};

}  // namespace aerolith
