#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/state/commit_authority.h"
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
    /// Creates the check of the gateways' authority. If it is null, they may write anything. All replicas must agree.
    std::unique_ptr<CommitAuthority> (*make_authority)(MvccStore&) = nullptr;
};

/// Reports that a journal has new notifications. Must not block.
using OnNotified = std::function<void()>;

}  // namespace aerolith
