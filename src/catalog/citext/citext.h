#pragma once

#include "functions/extensions/extensions.h"
#include "types/type_info.h"

/// The extension citext: text that keeps its case and compares without it.
namespace aerolith {

/// Values are those of text; they are ordered, hashed and made keys of as lower() gives them.
std::unique_ptr<TypeInfo> make_citext_type(Oid oid, std::string name, Oid array);

AvailableExtension citext_extension();

}  // namespace aerolith
