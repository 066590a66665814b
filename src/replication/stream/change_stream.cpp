#include "replication/stream/change_stream.h"

#include "common/fair_share.h"
#include "replication/stream/slot_lock.h"
#include "replication/stream/slot_maintenance.h"
#include "replication/stream/slot_rows.h"
#include "runtime/statement_cancel.h"

namespace aerolith {
namespace {

Status check_slot_database(const SlotState& slot, Oid database) {
    if (slot.definition.database == database) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "replication slot \"{}\" was not created in this database", slot.definition.name);
}

Status check_free_slot(Oid creator, const std::vector<SlotState>& slots, std::int64_t capacity) {
    if (std::ssize(slots) >= capacity)
        return Error(SqlState::kConfigurationLimitExceeded, "all replication slots are in use")
            .hint("Free one or increase max_replication_slots.");
    std::uint64_t own = 0;
    for (const SlotState& slot : slots) own += slot.definition.creator == creator;
    if (creator == kInvalidOid ||
        is_below_fair_share(own, slots.size(), static_cast<std::uint64_t>(capacity)))
        return {};
    return Error(SqlState::kConfigurationLimitExceeded, "this role has too many replication slots")
        .detail("A role can use three quarters of the slots that other roles leave.")
        .hint("Free one or increase max_replication_slots.");
}

}  // namespace

Status check_new_slot_name(std::string_view name) {
    constexpr std::size_t kMaxBytes = 63;
    if (name.empty())
        return error(SqlState::kInvalidName, "replication slot name \"{}\" is too short", name);
    if (name.size() > kMaxBytes)
        return error(SqlState::kNameTooLong, "replication slot name \"{}\" is too long", name);
    if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == name.npos) return {};
    return error(SqlState::kInvalidName, "replication slot name \"{}\" contains invalid character",
                 name)
        .hint(
            "Replication slot names may only contain lower case letters, numbers, and the "
            "underscore character.");
}

ChangeStream::ChangeStream(ChangeStreamHost host)
    : host_(std::move(host)), maintenance_(std::make_unique<SlotMaintenance>(host_)) {}

ChangeStream::~ChangeStream() = default;

Result<std::unique_ptr<AcquiredSlot>> ChangeStream::acquire_slot(std::string_view name,
                                                                 const SlotUser& user) {
    std::unique_ptr<AcquiredSlot> slot = TRY(open(name, user, false));
    TRY(check_slot_database(slot->state(), user.database));
    return slot;
}

Status ChangeStream::drop_slot(std::string_view name, const SlotUser& user, bool waits) {
    return TRY(open(name, user, waits))->drop();
}

Result<std::shared_ptr<SlotLock>> ChangeStream::lock_slot(std::string_view name,
                                                          const SlotUser& user, bool waits) {
    // The holder may be about to release the lock: maintenance, or a consumer that has just disconnected.
    const Deadline deadline = Deadline::after(std::chrono::seconds(1));
    auto lock = std::make_shared<SlotLock>(transactions_, name, user);
    while (!TRY(lock->acquire(waits))) {
        if (deadline.passed()) {
            const auto holder = SlotLock::holder(transactions_.lock_manager().list(), name);
            return error(SqlState::kObjectInUse, "replication slot \"{}\" is active for PID {}",
                         name, holder.value_or(0));
        }
        Event never;
        (void)wait(never, Deadline::after(std::chrono::milliseconds(10)), &user.cancel);
        TRY(user.cancel.check());
    }
    return lock;
}

std::unique_ptr<AcquiredSlot> ChangeStream::hold(std::shared_ptr<SlotLock> lock, SlotState state) {
    const TemporaryKey key(lock->session().process_id(), state.definition.name);
    if (state.definition.temporary) {
        const std::lock_guard guard(mutex_);
        temporary_.try_emplace(key, lock);
    }
    return std::make_unique<AcquiredSlot>(host_, std::move(lock), std::move(state), [this, key] {
        const std::lock_guard guard(mutex_);
        temporary_.erase(key);
    });
}

Result<std::unique_ptr<AcquiredSlot>> ChangeStream::insert(const SlotDefinition& definition,
                                                           const SlotUser& user,
                                                           const SlotUpdate& initialize) {
    const std::string& name = definition.name;
    TRY(check_new_slot_name(name));
    const auto duplicate = [&] {
        return error(SqlState::kDuplicateObject, "replication slot \"{}\" already exists", name);
    };
    auto locked = lock_slot(name, user, false);
    if (!locked.ok() && locked.error().state() == SqlState::kObjectInUse) return duplicate();
    const std::shared_ptr<SlotLock> lock = TRY(std::move(locked));
    const auto create = [&](std::optional<SlotState>& slot, Transaction& transaction) -> Status {
        if (slot && !needs_holder(*slot)) return duplicate();
        std::vector<SlotState> others = TRY(read_slots(transactions_.store()));
        std::erase_if(others, [&](const SlotState& other) {
            return other.definition.is_internal() || other.definition.name == name;
        });
        if (!definition.is_internal())
            TRY(check_free_slot(definition.creator, others,
                                host_.setting("max_replication_slots")));
        slot.emplace().definition = definition;
        return initialize(slot, transaction);
    };
    return hold(lock, *TRY(update_slot(transactions_, lock->session(), name, create)));
}

Result<std::unique_ptr<AcquiredSlot>> ChangeStream::create_slot(const SlotDefinition& definition,
                                                                const SlotUser& user) {
    std::unique_ptr<AcquiredSlot> held =
        TRY(insert(definition, user, [&](auto& slot, Transaction&) {
            slot->confirmed = end_lsn(resolved());
            return Status();
        }));
    if (Status found = held->find_consistent_point(); !found.ok()) {
        (void)held->drop();  // otherwise maintenance drops it
        return found.take_error();
    }
    return held;
}

Result<std::unique_ptr<AcquiredSlot>> ChangeStream::copy_slot(std::string_view source,
                                                              const SlotDefinition& definition,
                                                              const SlotUser& user) {
    const auto copy = [&](std::optional<SlotState>& slot, Transaction& transaction) -> Status {
        const std::optional<SlotState> original = TRY(lock_slot_row(transaction, source));
        if (!original || !original->definition.tables.includes(definition.tables))
            return no_such_slot(source);
        TRY(check_slot_database(*original, definition.database));
        TRY(check_slot_valid(*original));
        if (original->consistent == Timestamp())
            return error(SqlState::kFeatureNotSupported,
                         "cannot copy unfinished logical replication slot \"{}\"", source);
        slot->consistent = timestamp_before(original->confirmed);
        slot->confirmed = original->confirmed;
        return {};
    };
    return insert(definition, user, copy);
}

Result<std::unique_ptr<AcquiredSlot>> ChangeStream::open(std::string_view name,
                                                         const SlotUser& user, bool waits) {
    std::shared_ptr<SlotLock> lock;
    {
        const std::lock_guard guard(mutex_);
        const auto own = temporary_.find({user.process_id, std::string(name)});
        if (own != temporary_.end() && own->second.use_count() == 1) lock = own->second;
    }
    const bool was_held = lock != nullptr;
    if (!was_held) lock = TRY(lock_slot(name, user, waits));
    TRY(transactions_.catch_up(user.cancel));
    SlotState slot = TRY(read_slot(transactions_.store(), name));
    if (!was_held && needs_holder(slot)) return no_such_slot(name);
    return hold(std::move(lock), std::move(slot));
}

void ChangeStream::drop_temporary_slots(std::int32_t process_id) {
    for (;;) {
        std::unique_lock guard(mutex_);
        const auto found = temporary_.lower_bound({process_id, ""});
        if (found == temporary_.end() || found->first.first != process_id) return;
        const auto entry = temporary_.extract(found);
        guard.unlock();
        SlotState slot;
        slot.definition.name = entry.key().second;
        (void)hold(entry.mapped(), std::move(slot))->drop();  // otherwise maintenance drops it
    }
}

Result<std::vector<SlotStatus>> ChangeStream::local_slots() {
    std::vector<SlotStatus> all;
    for (const SlotState& slot : TRY(read_slots(transactions_.store())))
        all.push_back(status_of(
            slot, TRY(transactions_.journals().measure_local(timestamp_before(slot.confirmed)))));
    return all;
}

Result<std::vector<SlotStatus>> ChangeStream::slots() {
    std::vector<SlotStatus> all;
    for (const SlotState& slot : TRY(read_slots(transactions_.store())))
        all.push_back(TRY(measure_slot(transactions_, slot, statement_cancel_token())));
    if (all.empty()) return all;
    const std::vector<LockManager::Listed> locks = transactions_.lock_manager().list();
    for (SlotStatus& slot : all)
        slot.active_process = SlotLock::holder(locks, slot.state.definition.name);
    std::erase_if(all, [](const SlotStatus& slot) {
        return slot.state.definition.temporary && slot.active_process.value_or(0) == 0;
    });
    return all;
}

Status ChangeStream::reset_statistics(std::string_view name, CancelToken& cancel) {
    const auto session = transactions_.attach_session(0, &cancel);
    TRY(update_slot(transactions_, *session, name, [&](auto& slot, Transaction&) -> Status {
        if (!slot) return no_such_slot(name);
        slot->total_transactions = slot->total_bytes = 0;
        slot->reset_micros = system_clock().wall_micros();
        return {};
    }));
    return {};
}

}  // namespace aerolith
