#pragma once

#include <span>

#include "catalog/descriptors.h"
#include "catalog/operator_classes/terms.h"

namespace aerolith {

/// An operator that an inverted index serves. It is never true of a NULL.
struct TermOperator {
    Oid oid = kInvalidOid;
    std::size_t side = 0;  ///< where the indexed value stands: 0 left, 1 right
    /// Of the bytes of the other side's value.
    Result<TermQuery> (*query)(std::string_view operand) = nullptr;
    /// An extension's operator has no fixed OID, and is known by its function instead.
    Oid function = kInvalidOid;
    /// For an operator that compares with a threshold: its setting, and this instead of `query`.
    std::string_view threshold = {};
    TermQuery (*query_at)(std::string_view operand, double threshold) = nullptr;
};

/// How an inverted index takes values of a type apart, and what it finds them by.
struct OperatorClass {
    std::string_view name;
    Oid oid = kInvalidOid;   ///< of pg_opclass
    Oid type = kInvalidOid;  ///< anyarray: all arrays
    bool is_default = true;
    /// Of the bytes of a value.
    Status (*terms)(std::string_view value, TermList& out) = nullptr;
    std::span<const TermOperator> operators;
    std::string_view extension = {};  ///< that a database needs for it
    std::string_view method = "gin";
};

/// The class that a column of an inverted index has by its name and type. 42704, 42804, 42883: there
/// is no such class, or not for the type.
Result<const OperatorClass*> operator_class_of(const IndexColumn& column);

/// The one of the database that a column of any index has its class from; null: none.
const ExtensionDescriptor* extension_of_class(const IndexColumn& column,
                                              const DatabaseDescriptor& database);
/// As operator_class_of(), for a column that is being defined there.
Result<const OperatorClass*> operator_class_in(const DatabaseDescriptor& database,
                                               const IndexColumn& column, std::string_view method);

// One for each file; operator_class.cpp lists them.
extern const OperatorClass kArrayOps, kJsonbOps, kJsonbPathOps, kTextOps, kTrigramOps,
    kGistTrigramOps, kTsVectorOps;

}  // namespace aerolith
