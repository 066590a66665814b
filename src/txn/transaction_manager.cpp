#include "txn/transaction_manager.h"

#include <algorithm>

#include "cluster/commands/drop_index.h"
#include "storage/mvcc/clone_store.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/cleanup/history_floor.h"
#include "txn/cleanup/retention.h"
#include "txn/cleanup/slot_holds.h"
#include "txn/commit/commit_manager.h"
#include "txn/commit/read_spans.h"
#include "txn/gateway/catalog_lease.h"
#include "txn/gateway/commit_groups.h"
#include "txn/journal/journals.h"
#include "txn/locks/lock_manager.h"
#include "txn/writes/write_set.h"

namespace aerolith {

namespace {

// The high bits of a process id identify its node.
constexpr std::uint32_t kProcessBits = 17;
constexpr std::uint32_t kProcessNodes = 16384;

}  // namespace

TransactionManager::TransactionManager(MvccStore& store, LockManager& locks, CommitManager& commits,
                                       Clock& clock, TransactionManagerOptions options)
    : store_(store),
      rows_(store, options.rows),
      standalone_journals_(std::make_unique<Journals>(store, nullptr)),
      locks_(locks),
      commits_(commits),
      clock_(clock),
      options_(std::move(options)),
      write_memory_(options_.spill ? options_.spill->transaction_bytes() : SIZE_MAX),
      next_transaction_id_(static_cast<std::uint32_t>(options_.node % 64) << 26 | 3) {}

TransactionManager::~TransactionManager() = default;

std::int32_t TransactionManager::process_id(std::uint32_t n) const {
    if (options_.node == 0) return static_cast<std::int32_t>(n);
    return static_cast<std::int32_t>((options_.node % kProcessNodes) << kProcessBits |
                                     n % (1u << kProcessBits));
}

// Only after the numbers have wrapped around can one still be in use.
std::int32_t TransactionManager::new_process_id(std::atomic<std::uint32_t>& counter) {
    for (;;) {
        const std::uint32_t number = counter++;
        const std::int32_t id = process_id(number);
        if (options_.node == 0 || number >> kProcessBits == 0) return id;
        const std::lock_guard lock(sessions_mutex_);
        if (id != 0 && std::ranges::count(sessions_, id, &SessionSlot::process_id) == 0) return id;
    }
}

bool TransactionManager::may_belong_to(std::int32_t process_id, std::uint64_t node) {
    return process_id >= 0 &&
           static_cast<std::uint32_t>(process_id) >> kProcessBits == node % kProcessNodes;
}

std::unique_ptr<SessionSlot> TransactionManager::attach_session(std::int32_t process_id,
                                                                CancelToken* cancel) {
    std::unique_ptr<SessionSlot> slot(new SessionSlot(*this, process_id, cancel));
    locks_.attach(slot->locks());
    std::lock_guard lock(sessions_mutex_);
    sessions_.push_back(slot.get());
    return slot;
}

void TransactionManager::detach(SessionSlot& slot) {
    locks_.detach(slot.locks());
    std::lock_guard lock(sessions_mutex_);
    std::erase(sessions_, &slot);
}

std::unique_ptr<Transaction> TransactionManager::begin(SessionSlot& session,
                                                       TransactionOptions options) {
    std::unique_ptr<Transaction> transaction(new Transaction(*this, session, options));
    transaction->start_wall_micros_ = clock_.wall_micros();
    session.isolation_.store(static_cast<std::uint8_t>(options.isolation),
                             std::memory_order_relaxed);
    session.transaction_start_micros_.store(transaction->start_wall_micros_,
                                            std::memory_order_relaxed);
    return transaction;
}

Journals& TransactionManager::journals() {
    return rows_.groups() ? *options_.rows->journals : *standalone_journals_;
}

Timestamp TransactionManager::visible() const {
    return commits_.visible();
}

Status TransactionManager::catch_up(CancelToken& cancel) {
    // The time of the request counts, because the reply may be delayed. No other node's clock is involved.
    const std::int64_t began = clock_.monotonic_nanos();
    TRY(commits_.snapshot(cancel));
    if (CommitGroups* groups = rows().groups()) groups->rows().require_visible();
    std::int64_t known = caught_up_at_.load();
    while (known < began && !caught_up_at_.compare_exchange_weak(known, began)) {
    }
    return {};
}

Status TransactionManager::catch_up_within(std::chrono::nanoseconds staleness,
                                           CancelToken& cancel) {
    const std::int64_t oldest = clock_.monotonic_nanos() - staleness.count();
    return caught_up_at_.load() > oldest ? Status() : catch_up(cancel);
}

// This writes the slot and then reads the horizon; advance_horizon() writes the horizon and then reads the slots. So at
// least one of them sees the other's write.
bool TransactionManager::protect(SessionSlot& slot, Timestamp oldest, Timestamp snapshot) {
    slot.oldest_snapshot_.store(oldest.value);
    return horizon_.load() <= snapshot.value;
}

bool TransactionManager::protect_past(SessionSlot& slot, Timestamp oldest, Timestamp moment,
                                      HistoryScope reach) {
    // The leader may already have removed dropped tables below a floor that has just arrived.
    const Result<Timestamp> purge = read_newest_purge(store_);
    const auto misses_purge = [&] {
        return !purge.ok() || (store_.horizon() <= moment && moment < *purge);
    };
    if (moment < read_history_floor(store_) || misses_purge()) (void)advance_horizon();
    // A purged table would look empty.
    if (misses_purge()) return false;
    std::lock_guard lock(sessions_mutex_);
    slot.oldest_snapshot_.store(oldest.value);
    return (reach == HistoryScope::kAllTables ? store_.horizon()
                                              : store_.horizon_of(kCatalogIndexIds[0])) <= moment;
}

Timestamp TransactionManager::advance_horizon(bool keep_history) {
    std::lock_guard lock(sessions_mutex_);
    // The order matters: while a snapshot from another node is being installed, nothing is visible.
    const std::uint64_t replacements = store_.replacements();
    const Timestamp newest = visible(), old = horizon();
    const Result<std::vector<Retention>> retentions = read_retentions(store_);
    const Result<std::vector<SlotHold>> slots = read_slot_holds(store_);
    if (!retentions.ok() || !slots.ok() || newest == Timestamp() ||
        replacements != store_.replacements())
        return old;
    Timestamp candidate = newest;
    if (keep_history) {
        std::int64_t kept_micros = std::chrono::microseconds(options_.history_retention).count();
        std::int64_t oldest = std::max<std::int64_t>(clock_.wall_micros() - kept_micros, 0);
        candidate = std::min(candidate, std::max(Timestamp::start_of_millisecond(oldest),
                                                 read_history_floor(store_)));
    }
    // The first horizon follows the retention periods alone, because group_horizon() compares them.
    if (options_.needed_elsewhere && old != Timestamp())
        candidate = std::min(candidate, options_.needed_elsewhere());
    horizon_.store(std::max(candidate, old).value);
    for (SessionSlot* slot : sessions_)
        candidate = std::min(candidate, Timestamp{slot->oldest_snapshot_.load()});
    candidate = std::min(candidate, store_.clones().oldest_unflushed_read());
    std::map<std::uint32_t, Timestamp> earlier;
    const auto hold_back = [&](std::uint32_t index, Timestamp to) {
        to = std::max(to, store_.gc_horizon().target_of(index));
        Timestamp& held = earlier.try_emplace(index, to).first->second;
        held = std::min(held, to);
    };
    Timestamp consumed = newest;
    for (const SlotHold& slot : *slots) consumed = std::min(consumed, slot.after.value_or(newest));
    for (const Retention& retention : *retentions) {
        Timestamp own = candidate;
        if (retention.slots_of == kInvalidOid) own = std::min(own, retention.horizon(newest));
        for (const SlotHold& slot : *slots)
            if (slot.database == retention.slots_of) own = std::min(own, slot.after.value_or(own));
        hold_back(retention.index, own);
        for (const std::uint32_t index : kCatalogIndexIds) hold_back(index, own);
    }
    for (const std::uint32_t index : kCatalogIndexIds)
        if (!slots->empty()) hold_back(index, std::min(candidate, consumed));
    // A reader below the default horizon must be able to continue after the retention has been removed.
    for (const std::uint32_t index : std::exchange(held_back_, {}))
        if (candidate < old) hold_back(index, candidate);
    for (const auto& [index, held] : earlier) held_back_.push_back(index);
    if (!slots->empty()) earlier[kJournalIndex] = consumed;
    store_.gc_horizon().set_target_exceptions(std::move(earlier));
    candidate = std::max(candidate, old);
    horizon_.store(candidate.value);
    store_.set_horizon(candidate);
    return candidate;
}

Timestamp TransactionManager::oldest_snapshot() {
    std::uint64_t oldest = visible().value;
    std::lock_guard lock(sessions_mutex_);
    for (const SessionSlot* slot : sessions_)
        oldest = std::min(oldest, slot->oldest_snapshot_.load());
    return {oldest};
}

std::vector<TransactionInfo> TransactionManager::transactions() {
    std::vector<TransactionInfo> result;
    std::lock_guard lock(sessions_mutex_);
    for (const SessionSlot* slot : sessions_) {
        std::int64_t start = slot->transaction_start_micros_.load(std::memory_order_relaxed);
        if (start == 0) continue;
        std::uint64_t oldest = slot->oldest_snapshot_.load();
        result.push_back({slot->process_id(),
                          slot->locks_.transaction_id(),
                          start,
                          static_cast<IsolationLevel>(slot->isolation_.load()),
                          {oldest == SessionSlot::kNoSnapshot ? 0 : oldest},
                          slot->write_bytes_.load()});
    }
    return result;
}

std::vector<LockInfo> TransactionManager::locks() {
    std::vector<LockInfo> result;
    for (const LockManager::Listed& lock : locks_.list()) {
        if (lock.tag == LockTag{LockClass::kRelation, 0, kUnrecordedChangesLock} ||
            lock.tag == LockTag{LockClass::kRelation, 0, kCatalogLock} ||
            (lock.tag.lock_class == LockClass::kAdvisory && lock.tag.high == kSlotLocks))
            continue;
        result.push_back({lock.tag.lock_class, lock.tag.high, lock.tag.low, lock.mode, lock.granted,
                          lock.fast_path, lock.process_id, lock.transaction_id});
    }
    return result;
}

}  // namespace aerolith
