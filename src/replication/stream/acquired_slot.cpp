#include "catalog/inheritance.h"
#include "catalog/publications.h"
#include "executor/rows/change_capture.h"
#include "replication/stream/change_stream.h"
#include "replication/stream/slot_lock.h"
#include "replication/stream/slot_reader.h"
#include "replication/stream/slot_rows.h"

namespace aerolith {

AcquiredSlot::AcquiredSlot(const ChangeStreamHost& host, std::shared_ptr<SlotLock> lock,
                           SlotState state, std::function<void()> dropped)
    : host_(host),
      lock_(std::move(lock)),
      state_(std::move(state)),
      dropped_(std::move(dropped)),
      progress_(std::make_shared<ReadProgress>()) {}

// A writer looks for slots after it has locked its table. It has therefore either seen this slot, or holds its lock now.
Status AcquiredSlot::await_unrecorded_writers() {
    TransactionManager& transactions = host_.transactions;
    const Oid database = state_.definition.database;
    const RecordedTables& tables = state_.definition.tables;
    // A writer may have begun before its table was published.
    for (const SlotState& other : TRY(read_slots(transactions.store())))
        if (other.definition.database == database && other.consistent != Timestamp() &&
            !other.invalidated &&
            other.definition.tables.includes(tables.published ? RecordedTables() : tables))
            return {};
    SessionSlot& session = lock_->session();
    // The deadlock detector does not know that the caller's transaction waits for this one.
    std::set<std::uint64_t> own;
    for (const LockManager::Listed& lock : transactions.lock_manager().list())
        if (lock.process_id == session.process_id() && lock.process_id != 0 &&
            lock.tag.lock_class == LockClass::kRelation &&
            relation_locks_conflict(RelationLockMode{lock.mode}, RelationLockMode::kShare))
            own.insert(lock.tag.low);
    const auto outwait = [&](Oid relation) -> Status {
        if (own.contains(relation))
            return Error(
                SqlState::kActiveSqlTransaction,
                "cannot create logical replication slot in transaction that has performed writes");
        TRY(transactions.begin(session)->lock_relation(relation, RelationLockMode::kShare,
                                                       WaitPolicy::kOutwait));
        return {};
    };
    TRY(outwait(kUnrecordedChangesLock));
    TRY(transactions.catch_up(session.cancel()));
    const CatalogPtr catalog = TRY(host_.catalog(database));
    const auto is_named = [&](const RelationPtr& table) {
        return tables.contains(table->oid) || (tables.published && is_published(*table, *catalog));
    };
    // ATTACH PARTITION and INHERIT wait for the writers of a table that becomes a descendant later.
    for (const auto& [oid, table] : catalog->relations())
        if (is_streamed(*table) &&
            (is_named(table) || std::ranges::any_of(all_ancestors(*table, *catalog), is_named)))
            TRY(outwait(oid));
    return {};
}

Status AcquiredSlot::find_consistent_point() {
    DEBUG_ASSERT(lock_ && state_.consistent == Timestamp());
    TRY(await_unrecorded_writers());
    snapshot_session_ = host_.transactions.attach_session(0, &lock_->session().cancel());
    snapshot_ = host_.transactions.begin(*snapshot_session_, {.read_only = true});
    const Timestamp consistent = TRY(snapshot_->begin_statement()).timestamp;
    return update(lock_->session(), [&](SlotState& slot) {
        slot.consistent = consistent;
        slot.confirmed = end_lsn(consistent);
    });
}

Status AcquiredSlot::update(SessionSlot& session, const std::function<void(SlotState&)>& change) {
    const std::string name = state_.definition.name;
    const auto checked = [&](std::optional<SlotState>& slot, Transaction&) -> Status {
        if (!slot || slot->consistent != state_.consistent) return no_such_slot(name);
        TRY(check_slot_valid(*slot));
        change(*slot);
        return {};
    };
    state_ = *TRY(update_slot(host_.transactions, session, name, checked));
    return {};
}

Result<std::unique_ptr<ChangeReader>> AcquiredSlot::read(Lsn start) {
    DEBUG_ASSERT(lock_);
    snapshot_.reset();
    CancelToken& cancel = lock_->session().cancel();
    TRY(check_slot_valid(state_));
    TRY(host_.transactions.catch_up(cancel));
    // A start in the future must not skip the transactions until then.
    progress_->resolved = std::max(timestamp_before(state_.confirmed),
                                   std::min(timestamp_before(start), host_.transactions.visible()));
    return open_slot_reader(host_.transactions, state_, progress_, cancel);
}

Status AcquiredSlot::name_tables(const std::set<Oid>& added, const std::set<Oid>& dropped) {
    return update(lock_->session(), [&](SlotState& slot) {
        std::set<Oid>& named = *slot.definition.tables.named;
        named.insert(added.begin(), added.end());
        for (const Oid table : dropped) named.erase(table);
    });
}

Status AcquiredSlot::confirm(Lsn position, CancelToken* cancel) {
    TRY(check_slot_valid(state_));
    const bool has_reader = progress_.use_count() > 1;
    position = std::min(position,
                        end_lsn(has_reader ? progress_->resolved : host_.transactions.visible()));
    if (position <= state_.confirmed) return {};
    const auto separate = cancel ? host_.transactions.attach_session(0, cancel) : nullptr;
    TRY(update(separate ? *separate : lock_->session(), [&](SlotState& slot) {
        slot.confirmed = std::max(slot.confirmed, position);
        slot.total_transactions += progress_->transactions;
        slot.total_bytes += progress_->bytes;
    }));
    DEBUG_ASSERT(state_.confirmed >= position && !state_.invalidated);
    progress_->transactions = progress_->bytes = 0;
    return {};
}

Status AcquiredSlot::drop() {
    DEBUG_ASSERT(lock_);
    dropped_();
    const std::shared_ptr<SlotLock> lock = std::move(lock_);
    TRY(update_slot(host_.transactions, lock->session(), state_.definition.name,
                    [](auto& slot, Transaction&) {
                        slot.reset();
                        return Status();
                    }));
    return {};
}

}  // namespace aerolith
