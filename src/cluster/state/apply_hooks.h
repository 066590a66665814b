#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace aerolith {

/// Called before and after changes to rows of system tables become visible.
struct CatalogHooks {
    /// `keys` lists the changed rows, or is null if any row may have changed.
    std::function<void(const std::vector<std::string>* keys)> begin;
    std::function<void()> end;
};

/// Receives the NOTIFY messages of a committed transaction, on the thread that applies it.
using OnNotified = std::function<void(std::string_view notifications)>;

}  // namespace aerolith
