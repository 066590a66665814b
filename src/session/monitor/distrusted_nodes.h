#pragma once

#include <algorithm>
#include <vector>

#include "common/result.h"

namespace aerolith {

class NodeStorage;

/// Returns how many of the other nodes may send false reports about their sessions: f in byzantine mode with
/// organizations, and otherwise 0. Without organizations, each node has a superuser and needs no such means.
Result<std::size_t> distrusted_nodes(NodeStorage& storage);

/// Returns the sum of the amounts that other nodes have reported, without the `distrusted` highest.
inline std::int64_t sum_of_reports(std::vector<std::int64_t> amounts, std::size_t distrusted) {
    std::ranges::sort(amounts, std::greater());
    std::int64_t sum = 0;
    for (std::size_t i = distrusted; i < amounts.size(); ++i) sum += amounts[i];
    return sum;
}

}  // namespace aerolith
