#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace aerolith {

class MvccStore;

/// Called before and after changes to rows of system tables become visible.
struct CatalogHooks {
    /// `keys` lists the changed rows, or is null if any row may have changed.
    std::function<void(const std::vector<std::string>* keys)> begin;
    std::function<void()> end;
    /// Returns the ids of the indexes that can have rows. If it is empty, all ids count as used.
    std::function<Result<std::set<std::uint32_t>>(MvccStore&)> used_indexes{};
};

/// Reports that a journal has new notifications. Must not block.
using OnNotified = std::function<void()>;

}  // namespace aerolith
