#pragma once

#include "ddl/objects/addresses.h"
#include "ddl/statement_context.h"

namespace aerolith {

/// Implements pg_get_object_address(). Fails with 22023 for a malformed address, and with 42704 if no object has it.
Result<ObjectAddress> resolve_address(std::string_view type, std::vector<std::string> names,
                                      std::vector<std::string> arguments,
                                      StatementContext& session);

/// Returns the text of pg_describe_object() for an address that find_address() returned.
std::string describe_address(const ObjectAddress& address, CatalogView& session);

}  // namespace aerolith
