#pragma once

#include "extensions/extensions.h"
#include "types/type_info.h"

// The citext extension: a string type that preserves case but compares case-insensitively.
namespace aerolith {

/// Creates the citext type. Values are stored as text, and are compared, hashed and encoded as keys after applying
/// lower().
std::unique_ptr<TypeInfo> make_citext_type(Oid oid, std::string name, Oid array);

AvailableExtension citext_extension();

}  // namespace aerolith
