#pragma once

#include "api/rest/query.h"

namespace aerolith::api::rest {

/// Parses the value of a filter, such as "not.eq.5". The caller sets Condition::field. Fails with PGRST100.
Result<Condition> parse_filter(std::string_view text);
/// Parses the value of the parameter "and" or "or", such as "(a.eq.1,or(b.lt.2,b.gt.3))". Fails with PGRST100 or 54001.
Result<std::vector<Condition>> parse_logic_tree(std::string_view text);

}  // namespace aerolith::api::rest
