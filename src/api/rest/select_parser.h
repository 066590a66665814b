#pragma once

#include "api/rest/query.h"

namespace aerolith::api::rest {

/// Parses the value of the parameter "select". Like the functions below, fails with PGRST100 or 54001.
Result<std::vector<SelectItem>> parse_select(std::string_view text);
/// Parses the value of the parameter "order".
Result<std::vector<OrderTerm>> parse_order(std::string_view text);
/// Parses a comma-separated list of column names.
Result<std::vector<std::string>> parse_names(std::string_view text);

}  // namespace aerolith::api::rest
