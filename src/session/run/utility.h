#pragma once

#include <string>
#include <string_view>

#include "parser/parser.h"
#include "portal/client.h"

namespace aerolith {

class Backend;

/// Runs one utility statement (any statement that is not a query) and returns its command tag. Returns an empty string
/// if the tag has already been sent to the client.
Result<std::string> run_utility(const RawStatement& raw, std::string_view text, Client& client,
                                Backend& backend);

}  // namespace aerolith
