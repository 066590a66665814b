#include "txn/locks/held_advisory_locks.h"

namespace aerolith {
namespace {

constexpr std::uint8_t kLastAdvisoryMode =
    static_cast<std::uint8_t>(RelationLockMode::kAccessExclusive);

}  // namespace

HeldAdvisoryLocks::~HeldAdvisoryLocks() {
    if (tally_) *tally_ -= std::ssize(locks_);
}

void HeldAdvisoryLocks::count_in(std::shared_ptr<Tally> tally) {
    tally_ = std::move(tally);
    *tally_ += std::ssize(locks_);
}

HeldAdvisoryLocks::Levels HeldAdvisoryLocks::levels(const Lock& lock) const {
    const auto found = locks_.find(lock);
    return found == locks_.end() ? Levels{} : found->second;
}

void HeldAdvisoryLocks::set_levels(const Lock& lock, Levels levels) {
    constexpr std::size_t kKeptBuckets = 256;
    const std::ptrdiff_t before = std::ssize(locks_);
    if (levels.session_count > 0 || levels.is_in_transaction)
        locks_.insert_or_assign(lock, levels);
    else
        locks_.erase(lock);
    if (tally_) *tally_ += std::ssize(locks_) - before;
    if (locks_.empty() && locks_.bucket_count() > kKeptBuckets) locks_ = decltype(locks_)();
}

std::uint64_t HeldAdvisoryLocks::session_count(const LockTag& tag, std::uint8_t mode) const {
    return levels({tag, mode}).session_count;
}

void HeldAdvisoryLocks::set_session_count(const LockTag& tag, std::uint8_t mode,
                                          std::uint64_t count) {
    const Levels before = levels({tag, mode});
    set_levels({tag, mode}, {count, before.is_in_transaction});
    if (before.session_count == 0 && count > 0) ++session_size_;
    if (before.session_count > 0 && count == 0) --session_size_;
}

std::vector<HeldAdvisoryLocks::Lock> HeldAdvisoryLocks::session_locks() const {
    std::vector<Lock> locks;
    for (const auto& [lock, held] : locks_)
        if (held.session_count > 0) locks.push_back(lock);
    return locks;
}

LockMask HeldAdvisoryLocks::session_modes(const LockTag& tag) const {
    LockMask modes = 0;
    for (std::uint8_t mode = 1; mode <= kLastAdvisoryMode && session_size_ > 0; ++mode)
        if (session_count(tag, mode) > 0) modes |= lock_bit(mode);
    return modes;
}

void HeldAdvisoryLocks::clear_session() {
    for (const auto& [tag, mode] : session_locks()) set_session_count(tag, mode, 0);
}

bool HeldAdvisoryLocks::is_in_transaction(const LockTag& tag, std::uint8_t mode) const {
    return levels({tag, mode}).is_in_transaction;
}

void HeldAdvisoryLocks::set_in_transaction(const LockTag& tag, LockMask modes, bool is_held) {
    for (std::uint8_t mode = 1; mode <= kLastAdvisoryMode; ++mode)
        if (modes & lock_bit(mode)) set_levels({tag, mode}, {session_count(tag, mode), is_held});
}

}  // namespace aerolith
