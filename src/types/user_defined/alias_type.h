#pragma once

#include "types/type_info.h"

namespace aerolith {

/// Creates a user-defined base type with the values and formats of the built-in type `representation`, but without its
/// ordering. Creates a shell type, which has no values, if `representation` is kInvalidOid.
std::unique_ptr<TypeInfo> make_alias_type(Oid oid, std::string name, Oid array, Oid representation);
/// Returns the built-in type whose values a user-defined base type has. Returns any other type unchanged.
Oid representation_of(Oid type);

}  // namespace aerolith
