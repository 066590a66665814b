#pragma once

#include <span>

#include "catalog/descriptors.h"
#include "catalog/operator_classes/terms.h"

namespace aerolith {

/// An operator that an inverted index supports. It is never true for a NULL operand.
struct TermOperator {
    Oid oid = kInvalidOid;
    std::size_t side = 0;  ///< the indexed operand: 0 left, 1 right
    /// Builds the index query from the bytes of the operand that is not indexed.
    Result<TermQuery> (*query)(std::string_view operand) = nullptr;
    /// For an extension's operator, which has no fixed OID: the OID of the function that implements it.
    Oid function = kInvalidOid;
    /// For an operator that compares with a threshold: the name of the setting that holds it. `query_at` is then used
    /// instead of `query`.
    std::string_view threshold = {};
    TermQuery (*query_at)(std::string_view operand, double threshold) = nullptr;
};

/// An operator class of an inverted index: how values of a type are split into terms, and which operators the index
/// supports.
struct OperatorClass {
    std::string_view name;
    Oid oid = kInvalidOid;  ///< the OID in pg_opclass
    Oid type = kInvalidOid;  ///< the indexed type; anyarray accepts all arrays
    bool is_default = true;
    /// Appends the terms of a value, given its bytes, to `out`.
    Status (*terms)(std::string_view value, TermList& out) = nullptr;
    std::span<const TermOperator> operators;
    std::string_view extension = {};  ///< the extension that must be installed, if any
    std::string_view method = "gin";
};

/// Returns the operator class of an inverted-index column: the named class, or the default for the column's type. Fails
/// with 42704 if there is no such class, 42804 if it does not accept the type, or 42883 if an array's element type has
/// no comparison function.
Result<const OperatorClass*> operator_class_of(const IndexColumn& column);

/// Returns the installed extension that provides the operator class of a column of any index, or null if there is none.
const ExtensionDescriptor* extension_of_class(const IndexColumn& column,
                                              const DatabaseDescriptor& database);
/// Returns the operator class of a column of an inverted index that is being created in `database`. Fails like
/// operator_class_of(), and also with 42704 if the class does not belong to the access method `method` or its extension
/// is not installed.
Result<const OperatorClass*> operator_class_in(const DatabaseDescriptor& database,
                                               const IndexColumn& column, std::string_view method);

// The built-in operator classes. Each is defined in a *_ops.cpp file and listed in operator_class.cpp.
extern const OperatorClass kArrayOps, kJsonbOps, kJsonbPathOps, kTextOps, kTsVectorOps;

}  // namespace aerolith
