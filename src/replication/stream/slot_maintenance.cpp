#include "replication/stream/slot_maintenance.h"

#include "replication/stream/slot_lock.h"
#include "replication/stream/slot_rows.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

SlotMaintenance::SlotMaintenance(const ChangeStreamHost& host) : host_(host) {
    service_ = thread_scheduler().start_service({"slots", {}, std::chrono::seconds(1)}, [this] {
        (void)run();  // the next run retries
        return false;
    });
}

SlotMaintenance::~SlotMaintenance() {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    if (cancel_) cancel_->cancel(CancelReason::kShutdown);
}

Status SlotMaintenance::run() {
    {
        const std::lock_guard lock(mutex_);
        if (stopping_) return {};
        cancel_ = std::make_unique<CancelToken>();
    }
    Journals& journals = host_.transactions.journals();
    garbage_bytes_ += TRY(journals.count_local(host_.transactions.visible(), *cancel_));
    std::int64_t retained = 0;
    for (const SlotState& slot : TRY(read_slots(host_.transactions.store()))) {
        if (!slot.invalidated)
            retained = std::max(
                retained, TRY(journals.measure_local(timestamp_before(slot.confirmed))).bytes);
        if (!host_.leads()) continue;
        if (needs_holder(slot)) TRY(drop_if_abandoned(slot.definition.name));
        TRY(enforce_limit(slot));
    }
    return reclaim(retained);
}

Status SlotMaintenance::drop_if_abandoned(std::string_view name) {
    SlotLock lock(host_.transactions, name, {0, kInvalidOid, *cancel_});
    if (!TRY(lock.acquire(false))) return {};
    TRY(update_slot(host_.transactions, lock.session(), name, [](auto& slot, Transaction&) {
        if (slot && needs_holder(*slot)) slot.reset();
        return Status();
    }));
    return {};
}

Status SlotMaintenance::enforce_limit(const SlotState& seen) {
    const std::int64_t megabytes = host_.setting("max_slot_wal_keep_size");
    const Timestamp lost = TRY(host_.transactions.journals().lost_through());
    const auto has_lost_changes = [&](const SlotState& slot) {
        return timestamp_before(slot.confirmed) < lost;
    };
    const auto is_unusable = [&](const SlotState& slot) -> Result<bool> {
        return has_lost_changes(slot) ||
               (megabytes >= 0 &&
                TRY(measure_slot(host_.transactions, slot, *cancel_)).retained_bytes > megabytes
                                                                                           << 20);
    };
    if (seen.invalidated || !TRY(is_unusable(seen))) return {};
    const std::string& name = seen.definition.name;
    const auto session = host_.transactions.attach_session(0, cancel_.get());
    const auto invalidate = [&](std::optional<SlotState>& slot, Transaction&) -> Status {
        if (slot && TRY(is_unusable(*slot))) slot->invalidated = true;
        return {};
    };
    const auto slot = TRY(update_slot(host_.transactions, *session, name, invalidate));
    if (!slot || !slot->invalidated) return {};
    host_.report(Severity::kWarning,
                 fmt::format("invalidating slot \"{}\" because its restart_lsn {} {}", name,
                             lsn_text(slot->confirmed),
                             has_lost_changes(*slot) ? "precedes the loss of a commit group"
                                                     : "exceeds max_slot_wal_keep_size"));
    return {};
}

// The keys ascend, so RocksDB may move their files between levels without ever filtering them.
Status SlotMaintenance::reclaim(std::int64_t retained_bytes) {
    constexpr std::int64_t kWorthwhileBytes = 256 << 20;
    const std::int64_t megabytes = host_.setting("max_slot_wal_keep_size");
    const std::int64_t tolerated =
        megabytes > 0 ? std::min(kWorthwhileBytes, (megabytes << 20) / 2) : kWorthwhileBytes;
    MvccStore& store = host_.transactions.store();
    // The compaction also rewrites the retained changes.
    if (garbage_bytes_ < std::max(tolerated, retained_bytes / 2)) return {};
    TRY(store.engine().compact(Family::kRows, kJournalIndexPrefix, prefix_end(kJournalIndexPrefix),
                               &stopping_));
    garbage_bytes_ = 0;
    return {};
}

}  // namespace aerolith
