#include "session/uncommitted_definitions.h"

#include <mutex>

#include "common/unmetered.h"

namespace aerolith {
namespace {

/// Adds `bytes` to the sum of `owner`, and returns the new sum.
std::int64_t add_uncommitted_bytes(Oid owner, std::int64_t bytes) {
    const Unmetered unmetered;
    static std::mutex mutex;
    static auto* const sums = new std::map<Oid, std::int64_t>;
    const std::lock_guard lock(mutex);
    const std::int64_t sum = (*sums)[owner] += bytes;
    if (sum == 0) sums->erase(owner);
    return sum;
}

}  // namespace

UncommittedDefinitions::~UncommittedDefinitions() {
    for (const auto& [key, cost] : costs_) add_uncommitted_bytes(cost.owner, -cost.bytes);
}

void UncommittedDefinitions::set(std::string_view key, DefinitionCost cost) {
    const auto entry = costs_.try_emplace(std::string(key)).first;
    const DefinitionCost old = std::exchange(entry->second, cost);
    if (cost.bytes == 0) costs_.erase(entry);
    add_uncommitted_bytes(old.owner, -old.bytes);
    add_uncommitted_bytes(cost.owner, cost.bytes);
    bytes_ += cost.bytes - old.bytes;
    charge_ = bytes_ > 0 ? MemoryCharge(use_, bytes_) : MemoryCharge();
}

std::int64_t UncommittedDefinitions::bytes_of(Oid owner) {
    return add_uncommitted_bytes(owner, 0);
}

}  // namespace aerolith
