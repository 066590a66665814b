#pragma once

#include <string>
#include <string_view>

#include "catalog/descriptors.h"

namespace aerolith {

// ctid, the location of a row. In PostgreSQL it is a block and a line number. Here it is derived from the row's key:
//   - a hidden row id or a single integer key column is read as block * 65536 + line;
//   - any other key, or a negative or too large integer, becomes block 4294967295 plus the key's bytes.
// An updated row keeps its ctid unless its key changes.

/// Appends the ctid of the row with this storage key.
void append_ctid(const RelationDescriptor& table, std::string_view key, std::string& out);
/// Returns the storage key for a ctid, or an empty string if no row of the table can have that ctid.
std::string key_for_ctid(const RelationDescriptor& table, std::string_view place);

}  // namespace aerolith
