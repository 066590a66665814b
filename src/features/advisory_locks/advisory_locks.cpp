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

template <RelationLockMode mode, LockDuration duration, WaitPolicy policy>
Result<Value> advisory_lock(SessionContext& session, const LockArguments& arguments) {
    LockOutcome outcome = TRY(session.storage().transactions().lock_manager().acquire_advisory(
        session.process().slot->locks(), tag_of(session, arguments),
        static_cast<std::uint8_t>(mode), duration, policy, session.cancel_token()));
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
constexpr auto kTry = WaitPolicy::kSkipLocked;

constexpr FunctionSpec kAdvisoryLocks[] = {
    volatile_(
        internal(2880, "pg_advisory_lock(bigint) -> void",
                 strict_session_kernel<
                     advisory_lock<kExclusiveMode, LockDuration::kSession, WaitPolicy::kBlock>>)),
    volatile_(
        internal(2886, "pg_advisory_lock(integer, integer) -> void",
                 strict_session_kernel<
                     advisory_lock<kExclusiveMode, LockDuration::kSession, WaitPolicy::kBlock>>)),
    volatile_(internal(2881, "pg_advisory_lock_shared(bigint) -> void",
                       strict_session_kernel<
                           advisory_lock<kShareMode, LockDuration::kSession, WaitPolicy::kBlock>>)),
    volatile_(internal(2887, "pg_advisory_lock_shared(integer, integer) -> void",
                       strict_session_kernel<
                           advisory_lock<kShareMode, LockDuration::kSession, WaitPolicy::kBlock>>)),
    volatile_(internal(2884, "pg_advisory_unlock(bigint) -> boolean",
                       strict_session_kernel<advisory_unlock<kExclusiveMode>>)),
    volatile_(internal(2890, "pg_advisory_unlock(integer, integer) -> boolean",
                       strict_session_kernel<advisory_unlock<kExclusiveMode>>)),
    volatile_(internal(2892, "pg_advisory_unlock_all() -> void",
                       strict_session_kernel<advisory_unlock_all>)),
    volatile_(internal(2885, "pg_advisory_unlock_shared(bigint) -> boolean",
                       strict_session_kernel<advisory_unlock<kShareMode>>)),
    volatile_(internal(2891, "pg_advisory_unlock_shared(integer, integer) -> boolean",
                       strict_session_kernel<advisory_unlock<kShareMode>>)),
    volatile_(internal(
        3089, "pg_advisory_xact_lock(bigint) -> void",
        strict_session_kernel<
            advisory_lock<kExclusiveMode, LockDuration::kTransaction, WaitPolicy::kBlock>>)),
    volatile_(internal(
        3093, "pg_advisory_xact_lock(integer, integer) -> void",
        strict_session_kernel<
            advisory_lock<kExclusiveMode, LockDuration::kTransaction, WaitPolicy::kBlock>>)),
    volatile_(
        internal(3090, "pg_advisory_xact_lock_shared(bigint) -> void",
                 strict_session_kernel<
                     advisory_lock<kShareMode, LockDuration::kTransaction, WaitPolicy::kBlock>>)),
    volatile_(
        internal(3094, "pg_advisory_xact_lock_shared(integer, integer) -> void",
                 strict_session_kernel<
                     advisory_lock<kShareMode, LockDuration::kTransaction, WaitPolicy::kBlock>>)),
    volatile_(internal(
        2882, "pg_try_advisory_lock(bigint) -> boolean",
        strict_session_kernel<advisory_lock<kExclusiveMode, LockDuration::kSession, kTry>>)),
    volatile_(internal(
        2888, "pg_try_advisory_lock(integer, integer) -> boolean",
        strict_session_kernel<advisory_lock<kExclusiveMode, LockDuration::kSession, kTry>>)),
    volatile_(
        internal(2883, "pg_try_advisory_lock_shared(bigint) -> boolean",
                 strict_session_kernel<advisory_lock<kShareMode, LockDuration::kSession, kTry>>)),
    volatile_(
        internal(2889, "pg_try_advisory_lock_shared(integer, integer) -> boolean",
                 strict_session_kernel<advisory_lock<kShareMode, LockDuration::kSession, kTry>>)),
    volatile_(internal(
        3091, "pg_try_advisory_xact_lock(bigint) -> boolean",
        strict_session_kernel<advisory_lock<kExclusiveMode, LockDuration::kTransaction, kTry>>)),
    volatile_(internal(
        3095, "pg_try_advisory_xact_lock(integer, integer) -> boolean",
        strict_session_kernel<advisory_lock<kExclusiveMode, LockDuration::kTransaction, kTry>>)),
    volatile_(internal(
        3092, "pg_try_advisory_xact_lock_shared(bigint) -> boolean",
        strict_session_kernel<advisory_lock<kShareMode, LockDuration::kTransaction, kTry>>)),
    volatile_(internal(
        3096, "pg_try_advisory_xact_lock_shared(integer, integer) -> boolean",
        strict_session_kernel<advisory_lock<kShareMode, LockDuration::kTransaction, kTry>>)),
};

}  // namespace

std::span<const FunctionSpec> advisory_lock_calls() {
    return kAdvisoryLocks;
}

}  // namespace aerolith
