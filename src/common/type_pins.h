#pragma once

#include <array>
#include <atomic>
#include <memory>
#include <mutex>
#include <set>
#include <unordered_map>

#include "common/oid.h"

namespace aerolith {

struct RegisteredType;

/// Keeps the user-defined types alive that find_type() has returned to one session or task, so that callers may hold
/// plain references while DDL replaces or drops the types. Only types/user_defined/type_registry.cpp uses the members.
struct TypePins {
    /// A direct-mapped cache of `newest`, which is read without the mutex.
    std::array<std::atomic<const RegisteredType*>, 64> recent{};
    std::mutex mutex;
    std::unordered_map<Oid, std::shared_ptr<const RegisteredType>> newest;
    std::set<std::shared_ptr<const RegisteredType>> others;  ///< replaced versions and drafts
    std::uint64_t retirements_seen = 0;
};

}  // namespace aerolith
