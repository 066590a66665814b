#include "replication/stream/slot_lock.h"

#include "txn/cleanup/slot_holds.h"

namespace aerolith {
namespace {

constexpr auto kSlotLockMode = static_cast<std::uint8_t>(RelationLockMode::kExclusive);

LockTag slot_lock_tag(std::string_view name) {
    return {LockClass::kAdvisory, kSlotLocks, std::hash<std::string_view>{}(name)};
}

}  // namespace

SlotLock::SlotLock(TransactionManager& transactions, std::string_view name, const SlotUser& user)
    : locks_(transactions.lock_manager()),
      tag_(slot_lock_tag(name)),
      session_(transactions.attach_session(user.process_id, &user.cancel)) {}

// Detaching also releases the lock, but without waiting for the leader.
SlotLock::~SlotLock() {
    if (!session_->cancel().is_cancelled())
        (void)locks_.release_advisory(session_->locks(), tag_, kSlotLockMode);
}

Result<bool> SlotLock::acquire(bool waits) {
    return TRY(locks_.acquire_advisory(
               session_->locks(), tag_, kSlotLockMode, LockDuration::kSession,
               waits ? WaitPolicy::kBlock : WaitPolicy::kNoWait, session_->cancel())) !=
           LockOutcome::kNotAvailable;
}

std::optional<std::int32_t> SlotLock::holder(const std::vector<LockManager::Listed>& locks,
                                             std::string_view name) {
    const LockTag tag = slot_lock_tag(name);
    for (const LockManager::Listed& lock : locks)
        if (lock.granted && lock.tag == tag) return lock.process_id;
    return std::nullopt;
}

}  // namespace aerolith
