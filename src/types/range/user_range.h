#pragma once

#include "types/range/range_type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

/// Describes how the order of a range type's bounds differs from that of its subtype.
struct RangeOrdering {
    /// The collation of the bounds; null for byte order. For a composite subtype, it is the default of the database.
    const Collation* collation = nullptr;
    /// Returns the part of a string of `type` that the collation applies to. The result may point into `buffer`.
    std::string_view (*sorted_text)(Oid type, std::string_view text, std::string& buffer) = nullptr;
    /// Whether the operator class has an order of its own; see user_order.h.
    bool is_user_defined = false;
};

/// A user-defined range or multirange type.
struct UserRangeType final : UserDefinedType {
    using UserDefinedType::UserDefinedType;
    RangeTypeInfo facts{};
    RangeOrdering ordering;  ///< applies only to the range type; see BoundOrder
};

/// Creates the type `oid`, which is `facts.range` or `facts.multirange`. Its ranges are continuous: they are not
/// converted to a canonical form. REQUIRES: the order is user-defined, or the subtype has a key encoding.
std::unique_ptr<TypeInfo> make_range_type(Oid oid, std::string name, Oid array, RangeTypeInfo facts,
                                          RangeOrdering ordering);

/// Returns the concatenated collation_version() of each range type that `type` is or contains. The result is empty if
/// the key encoding of `type` does not depend on ICU.
std::string range_collation_versions(Oid type);

}  // namespace aerolith
