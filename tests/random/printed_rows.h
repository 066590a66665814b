#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "harness/connection.h"

namespace aerolith::testing {

/// Returns the rows, one per line, in an order that is independent of the result's order.
inline std::string printed_rows(const Answer& answer) {
    std::vector<std::string> rows;
    for (const auto& row : answer.rows) {
        std::string line = "\n  ";
        for (const auto& value : row) line += value.value_or("NULL") + " | ";
        rows.push_back(std::move(line));
    }
    std::ranges::sort(rows);
    return fmt::format("{}", fmt::join(rows, ""));
}

}  // namespace aerolith::testing
