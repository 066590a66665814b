#pragma once

#include "extensions/extensions.h"
#include "types/type_info.h"

// The hstore extension (PostgreSQL 15 manual, F.18): sets of string key/value pairs.
namespace aerolith {

/// Creates the hstore type. A value is stored as a jsonb object of strings and nulls; jsonb and hstore order keys the
/// same way.
std::unique_ptr<TypeInfo> make_hstore_type(Oid oid, std::string name, Oid array);

AvailableExtension hstore_extension();

}  // namespace aerolith
