#include "session/feature.h"
#include <map>
#include <mutex>

#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "txn/locks/advisory_tag.h"
#include "txn/locks/lock_manager.h"

namespace aerolith {
namespace {

using LockArguments = std::vector<Value>;

/// One 64-bit key and two 32-bit keys are separate key spaces, and each database has its own.
LockTag tag_of(CatalogView& session, const LockArguments& arguments) {
    if (arguments.size() == 1)
        return advisory_tag(session.database(),
                            static_cast<std::uint64_t>(arguments[0].as<std::int64_t>()));
    return advisory_tag(session.database(),
                        static_cast<std::uint32_t>(arguments[0].as<std::int32_t>()),
                        static_cast<std::uint32_t>(arguments[1].as<std::int32_t>()));
}

/// Returns the count of the advisory locks that the sessions of `role` on this node hold.
std::shared_ptr<HeldAdvisoryLocks::Tally> advisory_tally_of(Oid role) {
    static std::mutex mutex;
    static auto* const tallies = new std::map<Oid, std::weak_ptr<HeldAdvisoryLocks::Tally>>;
    const std::lock_guard lock(mutex);
    if (auto tally = (*tallies)[role].lock()) return tally;
    std::erase_if(*tallies, [](const auto& entry) { return entry.second.expired(); });
    auto tally = std::make_shared<HeldAdvisoryLocks::Tally>(0);
    (*tallies)[role] = tally;
    return tally;
}

/// Fails with 53200 if the lock is new and the session's login role has reached its limit. PostgreSQL has one limit for
/// all roles, with which one role could make the others fail.
Status check_advisory_limit(SessionContext& session, const LockTag& tag, std::uint8_t mode) {
    constexpr std::int64_t kLocksPerUnit = 512;
    HeldAdvisoryLocks& held = session.process().slot->locks().advisory_locks();
    if (!held.tally()) held.count_in(advisory_tally_of(session.session_role()));
    const std::int64_t limit =
        kLocksPerUnit * session.settings().integer("max_locks_per_transaction");
    if (held.tally()->load() < limit || held.session_count(tag, mode) > 0 ||
        held.is_in_transaction(tag, mode))
        return {};
    return Error(SqlState::kOutOfMemory, "out of shared memory")
        .detail(fmt::format(
            "The sessions of a role can hold at most {} advisory locks on one node.", limit))
        .hint("You might need to increase max_locks_per_transaction.");
}

template <RelationLockMode mode, LockDuration duration, WaitPolicy policy>
Result<Value> advisory_lock(SessionContext& session, const LockArguments& arguments) {
    const LockTag tag = tag_of(session, arguments);
    TRY(check_advisory_limit(session, tag, static_cast<std::uint8_t>(mode)));
    const LockOutcome outcome =
        TRY(duration == LockDuration::kTransaction
                ? session.transaction().lock_object(tag.lock_class, tag.high, tag.low, mode, policy)
                : session.storage().transactions().lock_manager().acquire_advisory(
                      session.process().slot->locks(), tag, static_cast<std::uint8_t>(mode),
                      duration, policy, session.cancel_token()));
    if (policy == WaitPolicy::kBlock) return void_value();
    return Value::boolean(outcome != LockOutcome::kNotAvailable);
}

template <RelationLockMode mode>
Result<Value> advisory_unlock(SessionContext& session, const LockArguments& arguments) {
    bool held = session.storage().transactions().lock_manager().release_advisory(
        session.process().slot->locks(), tag_of(session, arguments),
        static_cast<std::uint8_t>(mode));
    if (!held) {
        warn(error(SqlState::kWarning, "you don't own a lock of type {}", relation_lock_name(mode)),
             session);
    }
    return Value::boolean(held);
}

Result<Value> advisory_unlock_all(SessionContext& session) {
    session.storage().transactions().lock_manager().release_all_advisory(
        session.process().slot->locks());
    return void_value();
}

constexpr auto kExclusiveMode = RelationLockMode::kExclusive;
constexpr auto kShareMode = RelationLockMode::kShare;
constexpr auto kWait = WaitPolicy::kBlock, kTry = WaitPolicy::kSkipLocked;
constexpr auto kForSession = LockDuration::kSession, kForTransaction = LockDuration::kTransaction;

constexpr auto kLock = advisory_lock<kExclusiveMode, kForSession, kWait>;
constexpr auto kLockShared = advisory_lock<kShareMode, kForSession, kWait>;
constexpr auto kXactLock = advisory_lock<kExclusiveMode, kForTransaction, kWait>;
constexpr auto kXactLockShared = advisory_lock<kShareMode, kForTransaction, kWait>;
constexpr auto kTryLock = advisory_lock<kExclusiveMode, kForSession, kTry>;
constexpr auto kTryLockShared = advisory_lock<kShareMode, kForSession, kTry>;
constexpr auto kTryXactLock = advisory_lock<kExclusiveMode, kForTransaction, kTry>;
constexpr auto kTryXactLockShared = advisory_lock<kShareMode, kForTransaction, kTry>;

constexpr FunctionSpec kAdvisoryLocks[] = {
    volatile_call<kLock>(2880, "pg_advisory_lock(bigint) -> void"),
    volatile_call<kLock>(2886, "pg_advisory_lock(integer, integer) -> void"),
    volatile_call<kLockShared>(2881, "pg_advisory_lock_shared(bigint) -> void"),
    volatile_call<kLockShared>(2887, "pg_advisory_lock_shared(integer, integer) -> void"),
    volatile_call<advisory_unlock<kExclusiveMode>>(2884, "pg_advisory_unlock(bigint) -> boolean"),
    volatile_call<advisory_unlock<kExclusiveMode>>(
        2890, "pg_advisory_unlock(integer, integer) -> boolean"),
    volatile_call<advisory_unlock_all>(2892, "pg_advisory_unlock_all() -> void"),
    volatile_call<advisory_unlock<kShareMode>>(2885,
                                               "pg_advisory_unlock_shared(bigint) -> boolean"),
    volatile_call<advisory_unlock<kShareMode>>(
        2891, "pg_advisory_unlock_shared(integer, integer) -> boolean"),
    volatile_call<kXactLock>(3089, "pg_advisory_xact_lock(bigint) -> void"),
    volatile_call<kXactLock>(3093, "pg_advisory_xact_lock(integer, integer) -> void"),
    volatile_call<kXactLockShared>(3090, "pg_advisory_xact_lock_shared(bigint) -> void"),
    volatile_call<kXactLockShared>(3094, "pg_advisory_xact_lock_shared(integer, integer) -> void"),
    volatile_call<kTryLock>(2882, "pg_try_advisory_lock(bigint) -> boolean"),
    volatile_call<kTryLock>(2888, "pg_try_advisory_lock(integer, integer) -> boolean"),
    volatile_call<kTryLockShared>(2883, "pg_try_advisory_lock_shared(bigint) -> boolean"),
    volatile_call<kTryLockShared>(2889, "pg_try_advisory_lock_shared(integer, integer) -> boolean"),
    volatile_call<kTryXactLock>(3091, "pg_try_advisory_xact_lock(bigint) -> boolean"),
    volatile_call<kTryXactLock>(3095, "pg_try_advisory_xact_lock(integer, integer) -> boolean"),
    volatile_call<kTryXactLockShared>(3092, "pg_try_advisory_xact_lock_shared(bigint) -> boolean"),
    volatile_call<kTryXactLockShared>(
        3096, "pg_try_advisory_xact_lock_shared(integer, integer) -> boolean"),
};

}  // namespace

Feature advisory_locks_feature() {
    return {.functions = {kAdvisoryLocks}};
}

}  // namespace aerolith
