#pragma once

#include <string>
#include <string_view>

#include "parser/parser.h"
#include "session/client.h"

namespace aerolith {

class Backend;

/// Runs one statement that is not a query and gives its tag; empty: the client has it already.
Result<std::string> run_utility(const RawStatement& raw, std::string_view text, Client& client,
                                Backend& backend);

}  // namespace aerolith
