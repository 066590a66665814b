#pragma once

#include "catalog/descriptors.h"
#include "functions/function.h"

namespace aerolith {

/// Of an operator that may not have been made yet.
struct OperatorName {
    Oid schema = kInvalidOid;
    std::string name;  // empty: none
    bool operator==(const OperatorName&) const = default;
};

struct OperatorDescriptor : ObjectHead {
    static constexpr char kClass = 'o';    // on disk: never change
    static constexpr Oid kCatalog = 2617;  // pg_operator

    Oid left = kInvalidOid;  // invalid: a prefix operator
    Oid right = kInvalidOid;
    Oid result = kInvalidOid;
    Oid function = kInvalidOid;
    // What PostgreSQL's planner may make use of. Ours does not; they are kept for dumps.
    OperatorName commutator, negator;
    Oid restriction = kInvalidOid, join = kInvalidOid;  // estimators
    bool hashes = false, merges = false;

    std::vector<Oid> needs() const { return {left, right, result, function}; }
};

/// An operator of the catalog in the form that the built-in ones have. Stays where it is.
struct OwnOperator {
    explicit OwnOperator(OperatorDescriptor made)
        : descriptor(std::move(made)), spec{descriptor.oid,    descriptor.name,
                                            descriptor.left,   descriptor.right,
                                            descriptor.result, descriptor.function} {}
    OwnOperator(const OwnOperator&) = delete;
    OwnOperator& operator=(const OwnOperator&) = delete;

    const OperatorDescriptor descriptor;
    const OperatorSpec spec;
};

}  // namespace aerolith
