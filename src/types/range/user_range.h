#pragma once

#include "types/range/range_type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

/// A user-defined range or multirange type.
struct UserRangeType final : UserDefinedType {
    using UserDefinedType::UserDefinedType;
    RangeTypeInfo facts{};
};

/// Creates the type `oid`, which is `facts.range` or `facts.multirange`. Its ranges are continuous: they are not
/// converted to a canonical form. REQUIRES: the subtype has an order, a hash and a key encoding.
std::unique_ptr<TypeInfo> make_range_type(Oid oid, std::string name, Oid array,
                                          RangeTypeInfo facts);

}  // namespace aerolith
