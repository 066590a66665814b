#pragma once

#include "api/collections/arguments.h"

namespace aerolith::api::collections {

/// Returns the parameter text for a key of `field`: the id itself for "_id", and otherwise a bytea.
std::string key_parameter(std::string_view field, std::string_view key);

/// Returns the start of every page cursor for a sort order. For each field, a dot and the to_hex() of the last
/// document's key follow.
std::string cursor_prefix(const std::vector<SortField>& order);
/// Returns the keys in a page cursor. Fails with 22023 unless it is a cursor for `order`.
Result<std::vector<std::string>> decode_cursor(std::string_view cursor,
                                               const std::vector<SortField>& order);

}  // namespace aerolith::api::collections
