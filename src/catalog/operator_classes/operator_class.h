#pragma once

#include <span>

#include "catalog/descriptors.h"
#include "catalog/operator_classes/terms.h"
#include "functions/function.h"

namespace aerolith {

struct TypeInfo;
struct VectorDistance;

/// An operator that an inverted index supports. It is never true for a NULL operand.
struct TermOperator {
    Oid oid = kInvalidOid;
    std::size_t side = 0;  ///< the indexed operand: 0 left, 1 right
    /// Builds the index query from the bytes of the operand that is not indexed.
    Result<TermQuery> (*query)(std::string_view operand) = nullptr;
    /// For an extension's operator, which has no fixed OID: the name of its NativeFunction.
    std::string_view function = {};
    /// For an operator that compares with a threshold: the name of the setting that holds it. `query_at` is then used
    /// instead of `query`.
    std::string_view threshold = {};
    TermQuery (*query_at)(std::string_view operand, double threshold) = nullptr;
    /// For a class with `uses_keys`: matches every comparison of this kind between values of the column's type.
    OperatorSpec::Kind comparison = OperatorSpec::Kind::kOther;
};

/// An operator class of an inverted index: how values of a type are split into terms, and which operators the index
/// supports.
struct OperatorClass {
    std::string_view name;
    Oid oid = kInvalidOid;   ///< the OID in pg_opclass
    Oid type = kInvalidOid;  ///< the indexed type; anyarray accepts all arrays
    bool is_default = true;
    /// Appends the terms of a value, given its bytes, to `out`. Null for an extension's class of an ordered index.
    Status (*terms)(std::string_view value, TermList& out) = nullptr;
    std::span<const TermOperator> operators;
    std::string_view extension = {};  ///< the extension that must be installed, if any
    std::string_view method = "gin";
    std::string_view native_type =
        {};  ///< replaces `type`: the name of a NativeType, optionally followed by []
    bool uses_keys =
        false;  ///< values and operands are passed in their key encoding; see term_input()
    const VectorDistance* distance = nullptr;  ///< set for a class of a vector index
    /// The float4 distances that an inverted index can sort by; only `function` and `side` are set. Each is at least 1
    /// minus the fraction of the other operand's terms that the indexed value has, and is 1 if it has none of them.
    std::span<const TermOperator> term_distances = {};

    /// Returns the OID in pg_opfamily, for a class of an extension.
    Oid family() const { return oid + 1; }
};

/// Returns whether the class can index values of `type`, which is not a domain.
bool takes_type(const OperatorClass& candidate, const TypeInfo& type);

/// Returns the bytes from which an operator class derives terms: those of `value`, or its key encoding in `buffer`.
std::string_view term_input(bool uses_keys, Oid type, Datum value, std::string& buffer);

/// Returns the operator class of an inverted-index column: the named class, or the default for the column's type. Fails
/// with 42704 if there is no such class, 42804 if it does not accept the type, or 42883 if an array's element type has
/// no comparison function.
Result<const OperatorClass*> operator_class_of(const IndexColumn& column);

/// Returns the named or default operator class of a column of any index if an extension provides it, or else null.
const OperatorClass* find_extension_class(const IndexColumn& column, std::string_view method);
/// Returns the operator class of a column of an inverted index that is being created in `database`. Fails like
/// operator_class_of(), and also with 42704 if the class does not belong to the access method `method` or its extension
/// is not installed.
Result<const OperatorClass*> operator_class_in(const DatabaseDescriptor& database,
                                               const IndexColumn& column, std::string_view method);

/// The errors for an index column whose operator class does not exist (42704) or does not accept its type (42804).
Error no_such_class(std::string_view name, std::string_view method);
Error no_default_class(Oid type, std::string_view method);
Error class_rejects_type(std::string_view name, Oid type);

// The built-in operator classes. Each is defined in a *_ops.cpp file and listed in operator_class.cpp.
extern const OperatorClass kArrayOps, kJsonbOps, kJsonbPathOps, kTsVectorOps;

}  // namespace aerolith
