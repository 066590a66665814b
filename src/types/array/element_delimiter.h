#pragma once

#include "types/array/array.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

/// A user-defined base type, which chooses the delimiter of its arrays (pg_type.typdelim).
struct DelimitedType : UserDefinedType {
    using UserDefinedType::UserDefinedType;
    char delimiter = ',';
};

/// Like array_delimiter(), for any type. A domain has the delimiter of its base type.
inline char element_delimiter(Oid element) {
    if (element < kFirstUserOid || !find_type(element)) return array_delimiter(element);
    const Oid base = base_type({element}).oid;
    const auto* type = dynamic_cast<const DelimitedType*>(find_type(base));
    return type ? type->delimiter : array_delimiter(base);
}

}  // namespace aerolith
