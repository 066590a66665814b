#pragma once

#include "catalog/descriptors.h"
#include "functions/function.h"

namespace aerolith {

/// A reference by name to an operator that may not exist yet.
struct OperatorName {
    Oid schema = kInvalidOid;
    std::string name;  // empty: none
    bool operator==(const OperatorName&) const = default;
};

/// A user-defined operator.
struct OperatorDescriptor : ObjectHead {
    static constexpr char kClass = 'o';    // on disk: never change
    static constexpr Oid kCatalog = 2617;  // pg_operator

    Oid left = kInvalidOid;  // invalid: a prefix operator
    Oid right = kInvalidOid;
    Oid result = kInvalidOid;
    Oid function = kInvalidOid;
    // Optimization hints for PostgreSQL's planner. Our planner ignores them; they are kept for dumps.
    OperatorName commutator, negator;
    Oid restriction = kInvalidOid, join = kInvalidOid;  // selectivity estimators
    bool hashes = false, merges = false;

    std::vector<Oid> needs() const { return {left, right, result, function}; }
};

/// A user-defined operator with the OperatorSpec that built-in operators have. Not copyable or movable, because `spec`
/// points into `descriptor`.
struct UserOperator {
    explicit UserOperator(OperatorDescriptor made)
        : descriptor(std::move(made)), spec{descriptor.oid,    descriptor.name,
                                            descriptor.left,   descriptor.right,
                                            descriptor.result, descriptor.function} {}
    UserOperator(const UserOperator&) = delete;
    UserOperator& operator=(const UserOperator&) = delete;

    const OperatorDescriptor descriptor;
    const OperatorSpec spec;
};

}  // namespace aerolith
