#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"
#include "functions/function.h"

namespace aerolith {

/// A reference by name to an operator that may not exist yet.
struct OperatorName {
    Oid schema = kInvalidOid;
    std::string name;  // empty if no operator is referenced
    bool operator==(const OperatorName&) const = default;
};

/// A user-defined operator.
struct OperatorDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'o';
    static constexpr Oid kCatalog = 2617;  // pg_operator

    Oid left = kInvalidOid;  // kInvalidOid for a prefix operator
    Oid right = kInvalidOid;
    Oid result = kInvalidOid;
    Oid function = kInvalidOid;
    // Optimization hints for PostgreSQL's planner. Our planner ignores them; they are kept for dumps.
    OperatorName commutator, negator;
    Oid restriction = kInvalidOid, join = kInvalidOid;  // selectivity estimators
    bool hashes = false, merges = false;

    std::vector<Oid> needs() const { return {left, right, result, function, restriction, join}; }
    void visit_oids(auto&& visit) {
        visit(left, right, result, function, commutator.schema, negator.schema, restriction, join);
    }
    void map_fields(auto& mapper) {
        STORED_FIELD(left), STORED_FIELD(right), STORED_FIELD(result);
        STORED_FIELD(function), STORED_FIELD(commutator), STORED_FIELD(negator);
        STORED_FIELD(restriction), STORED_FIELD(join), STORED_FIELD(hashes);
        STORED_FIELD(merges);
    }
};

/// A user-defined operator together with an OperatorSpec, so that it can be used like a built-in operator. Not copyable
/// or movable, because `spec` points into `descriptor`.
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
