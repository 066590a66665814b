#pragma once

#include <string>
#include <vector>

#include "harness/connection.h"
#include "sql/runner/script.h"

namespace aerolith::testing {

/// Returns "NULL", "(empty)", or the value with line breaks and tabs escaped as \n and \t.
std::string printed(const std::optional<std::string>& value);

/// Returns one line per row with tabs between the columns, or one line per value if `by_value` is set. The
/// lines are ordered according to `sort`.
std::vector<std::string> result_lines(const Answer& answer, Record::Sort sort, bool by_value);

/// Returns a line such as "30 values hashing to <md5>", sqllogictest's format for long results.
std::string hash_line(const Answer& answer, Record::Sort sort);

/// Returns the DETAIL and HINT lines of an error.
std::vector<std::string> error_lines(const Answer& answer);

}  // namespace aerolith::testing
