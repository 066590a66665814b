#pragma once

#include "functions/extensions/extensions.h"
#include "types/type_info.h"

/// The extension hstore (PostgreSQL 15 manual, F.18): texts by their keys.
namespace aerolith {

/// A value is a jsonb object of strings and nulls, whose keys are in the order that hstore has, too.
std::unique_ptr<TypeInfo> make_hstore_type(Oid oid, std::string name, Oid array);

AvailableExtension hstore_extension();

}  // namespace aerolith
