#include "ddl/subscriptions/subscription_store.h"
#include "session/session_function.h"
#include "session/state/replay_state.h"
#include "txn/locks/advisory_tag.h"
#include "txn/locks/lock_manager.h"
#include "types/datetime/epoch.h"

namespace aerolith {
namespace {

using OriginArguments = std::vector<Value>;

Value origin_lsn_value(const std::optional<OriginRecord>& origin) {
    if (!origin || origin->remote_lsn == 0) return Value::null({type_oid::kPgLsn});
    return lsn_value(origin->remote_lsn);
}

Result<OriginRecord> origin_named(const Value& argument, CatalogView& session) {
    const auto name = argument.as<std::string_view>();
    std::optional<OriginRecord> found =
        TRY(SubscriptionStore(session.transaction()).find_origin(name));
    if (found) return std::move(*found);
    return error(SqlState::kUndefinedObject, "replication origin \"{}\" does not exist", name);
}

/// Reserves an origin in the whole cluster until the result is destroyed, and locks its record.
Result<std::shared_ptr<SessionSlot>> claim_origin(const OriginRecord& origin, CatalogView& session,
                                                  ReplayState& replay) {
    constexpr std::uint32_t kOriginLocks = 6000;  // the OID of pg_replication_origin
    const SubscriptionStore store(session.transaction());
    const auto locked = TRY(store.lock<OriginRecord>(RowLockMode::kUpdate, origin.id));
    if (!locked || locked->name != origin.name)
        return error(SqlState::kUndefinedObject, "replication origin \"{}\" does not exist",
                     origin.name);
    const auto in_use = [&] {
        return error(SqlState::kObjectInUse, "replication origin with ID {} is already active",
                     origin.id);
    };
    if (replay.origin.id == origin.id) return in_use();
    for (const auto& each : TRY(store.list<SubscriptionRecord>()))
        if (each.origin == origin.id && each.enabled) return in_use();
    TransactionManager& transactions = session.storage().transactions();
    std::shared_ptr<SessionSlot> slot = transactions.attach_session(0);
    // The leader learns only after a moment that another node has released the lock.
    slot->set_lock_timeout(std::chrono::seconds(2));
    Result<LockOutcome> claimed = transactions.lock_manager().acquire_advisory(
        slot->locks(), advisory_tag(kInvalidOid, kOriginLocks, origin.id),
        static_cast<std::uint8_t>(RelationLockMode::kExclusive), LockDuration::kSession,
        WaitPolicy::kBlock, session.cancel_token());
    if (claimed.ok()) return slot;
    return claimed.error().state() == SqlState::kLockNotAvailable ? in_use() : claimed.take_error();
}

Status require_session_origin(ReplayState& replay) {
    if (replay.claim) return {};
    return Error(SqlState::kObjectNotInPrerequisiteState, "no replication origin is configured");
}

Result<Value> origin_create(CatalogView& session, const OriginArguments& arguments) {
    const std::string name(arguments[0].as<std::string_view>());
    if (name.starts_with("pg_"))
        return error(SqlState::kReservedName, "replication origin name \"{}\" is reserved", name)
            .detail("Origin names starting with \"pg_\" are reserved.");
    const std::uint32_t id = TRY(SubscriptionStore(session.transaction()).create_origin(name));
    return oid_value(id);
}

Result<Value> origin_drop(CatalogView& session, ReplayState& replay,
                          const OriginArguments& arguments) {
    const OriginRecord origin = TRY(origin_named(arguments[0], session));
    if (origin.name.starts_with("pg_"))
        return error(SqlState::kObjectInUse,
                     "could not drop replication origin with ID {}, in use by a subscription",
                     origin.id);
    TRY(claim_origin(origin, session, replay));
    TRY(SubscriptionStore(session.transaction()).erase<OriginRecord>(origin.id));
    return void_value();
}

Result<Value> origin_oid(CatalogView& session, const OriginArguments& arguments) {
    const auto found = TRY(
        SubscriptionStore(session.transaction()).find_origin(arguments[0].as<std::string_view>()));
    return found ? oid_value(found->id) : Value::null({type_oid::kOid});
}

Result<Value> origin_session_setup(CatalogView& session, ReplayState& replay,
                                   const OriginArguments& arguments) {
    const OriginRecord origin = TRY(origin_named(arguments[0], session));
    if (replay.origin.id != 0)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot setup replication origin when one is already setup");
    replay.claim = TRY(claim_origin(origin, session, replay));
    replay.origin = {origin.id, origin.name};
    return void_value();
}

Result<Value> origin_session_reset(ReplayState& replay) {
    TRY(require_session_origin(replay));
    replay = {};
    return void_value();
}

Result<Value> origin_session_is_setup(ReplayState& replay) {
    return Value::boolean(replay.origin.id != 0);
}

Result<Value> origin_session_progress(CatalogView& session, ReplayState& replay) {
    TRY(require_session_origin(replay));
    return origin_lsn_value(
        TRY(SubscriptionStore(session.transaction()).find<OriginRecord>(replay.origin.id)));
}

Result<Value> origin_xact_setup(ReplayState& replay, const OriginArguments& arguments) {
    TRY(require_session_origin(replay));
    ChangeOrigin& origin = replay.origin;
    origin.lsn = static_cast<std::uint64_t>(arguments[0].as<std::int64_t>());
    origin.commit_micros =
        std::min(arguments[1].as<std::int64_t>(), INT64_MAX - kUnixMicrosAt2000) +
        kUnixMicrosAt2000;
    return void_value();
}

Result<Value> origin_xact_reset(ReplayState& replay) {
    ChangeOrigin& origin = replay.origin;
    origin.lsn = 0;
    origin.commit_micros = 0;
    return void_value();
}

Result<Value> origin_advance(CatalogView& session, ReplayState& replay,
                             const OriginArguments& arguments) {
    OriginRecord origin = TRY(origin_named(arguments[0], session));
    TRY(claim_origin(origin, session, replay));
    origin.remote_lsn = static_cast<std::uint64_t>(arguments[1].as<std::int64_t>());
    TRY(SubscriptionStore(session.transaction()).put(origin));
    return void_value();
}

Result<Value> origin_progress(CatalogView& session, const OriginArguments& arguments) {
    return origin_lsn_value(TRY(origin_named(arguments[0], session)));
}

Result<Value> reset_subscription_stats(CatalogView& session, const OriginArguments& arguments) {
    const bool is_all = arguments[0].is_null();
    if (!is_all && oid_at(arguments, 0) == kInvalidOid)
        return Error(SqlState::kInvalidParameterValue, "invalid subscription OID 0");
    const SubscriptionStore store(session.transaction());
    for (const auto& each : TRY(store.list<SubscriptionRecord>())) {
        if (!is_all && each.oid != oid_at(arguments, 0)) continue;
        auto status = TRY(store.lock<SubscriptionStatus>(RowLockMode::kUpdate, each.oid));
        if (!status) continue;
        status->apply_errors = status->sync_errors = 0;
        status->reset_time = system_clock().wall_micros();
        TRY(store.put(*status));
    }
    return void_value();
}

constexpr FunctionSpec kOriginCalls[] = {
    volatile_call<origin_create>(6003, "pg_replication_origin_create(text) -> oid",
                                 "Creates a replication origin."),
    volatile_call<origin_drop>(6004, "pg_replication_origin_drop(text) -> void",
                               "Drops a replication origin."),
    stable_call<origin_oid>(6005, "pg_replication_origin_oid(text) -> oid",
                            "Returns the identifier of a replication origin."),
    volatile_call<origin_session_setup>(6006, "pg_replication_origin_session_setup(text) -> void",
                                        "Marks the session as replaying from an origin."),
    volatile_call<origin_session_reset>(6007, "pg_replication_origin_session_reset() -> void",
                                        "Detaches the session from its origin."),
    volatile_call<origin_session_is_setup>(6008,
                                           "pg_replication_origin_session_is_setup() -> boolean",
                                           "Returns whether the session has an origin."),
    volatile_call<origin_session_progress>(
        6009, "pg_replication_origin_session_progress(boolean) -> pg_lsn",
        "Returns the position of the session's origin."),
    volatile_call<origin_xact_setup>(
        6010, "pg_replication_origin_xact_setup(pg_lsn, timestamptz) -> void",
        "Sets the position and time of the replayed commit."),
    volatile_call<origin_xact_reset>(6011, "pg_replication_origin_xact_reset() -> void",
                                     "Clears the position and time of the replayed commit."),
    volatile_call<origin_advance>(6012, "pg_replication_origin_advance(text, pg_lsn) -> void",
                                  "Sets the position of a replication origin."),
    volatile_call<origin_progress>(6013, "pg_replication_origin_progress(text, boolean) -> pg_lsn",
                                   "Returns the position of a replication origin."),
    volatile_(
        on_null(internal(6232, "pg_stat_reset_subscription_stats(oid) -> void",
                         session_kernel<reset_subscription_stats>,
                         "Resets the error counts of one subscription, or with NULL of all."))),
};

}  // namespace

std::span<const FunctionSpec> origin_calls() {
    return kOriginCalls;
}

Status record_origin(CatalogView& session, ReplayState& replay, bool prepares) {
    const ChangeOrigin& origin = replay.origin;
    Transaction& transaction = session.transaction();
    if (origin.id == 0 || transaction.read_only()) return {};
    if (!transaction.has_writes() && !transaction.transaction_id_if_assigned()) return {};
    transaction.set_origin(origin);
    if (origin.lsn == 0) return {};
    if (prepares)
        return not_supported("PREPARE TRANSACTION after pg_replication_origin_xact_setup()");
    const SubscriptionStore store(transaction);
    std::optional<OriginRecord> stored =
        TRY(store.lock<OriginRecord>(RowLockMode::kUpdate, origin.id));
    if (!stored || stored->name != origin.name || stored->remote_lsn >= origin.lsn) return {};
    stored->remote_lsn = origin.lsn;
    return store.put(*stored);
}

}  // namespace aerolith
