#include "executor/inverted/pending_list_merger.h"

#include "catalog/index_methods.h"
#include "common/statement_boundary.h"
#include "executor/inverted/pending_merge.h"
#include "executor/parallel/restricted_eval.h"
#include "runtime/background_work.h"
#include "txn/session_slot.h"

namespace aerolith {
namespace {

class PendingMergeEval final : public RestrictedEval {
  public:
    explicit PendingMergeEval(CancelToken& stop) : stop_(stop) {}
    std::int64_t clock_time() override { return 0; }
    Status check_interrupts() override { return stop_.check(); }

  private:
    CancelToken& stop_;
};

bool has_valid_index(const Catalog& catalog, const PendingListMerger::Index& index) {
    const RelationPtr table = catalog.relation(index.table);
    return table && std::ranges::any_of(table->indexes, [&](const IndexDescriptor& each) {
               return each.storage == index.storage && each.valid;
           });
}

}  // namespace

PendingListMerger::PendingListMerger(Node node, Pace pace, Runtime& runtime)
    : node_(std::move(node)),
      pace_(pace),
      clock_(runtime.clock),
      service_(
          runtime.scheduler.start_service({"fold", {}, pace.every}, [this] { return step(); })) {}

PendingListMerger::~PendingListMerger() {
    stop_.cancel(CancelReason::kShutdown);
}

bool PendingListMerger::admits(const Index& index, std::size_t postings, std::size_t most) {
    const std::lock_guard lock(mutex_);
    const auto [known, is_new] = indexes_.try_emplace(index);
    Traffic& traffic = known->second;
    if (is_new) traffic.last_round = clock_.monotonic_nanos();
    const bool was_due = traffic.offered >= due(traffic);
    traffic.offered += postings;
    if (!was_due && traffic.offered >= due(traffic)) service_->wake();
    if (!traffic.is_open || traffic.admitted + postings > most) return false;
    traffic.admitted += postings;
    return true;
}

void PendingListMerger::close_leftover_lists(Oid database, const Catalog& catalog) {
    const std::lock_guard lock(mutex_);
    for (const auto& [oid, table] : catalog.relations())
        for (const IndexDescriptor& index : table->indexes)
            if (kind_of(index).has_postings && !table->temporary)
                indexes_[{database, oid, index.storage}].is_unfinished = true;
}

void PendingListMerger::request_merge(const Index& index, std::size_t bytes, ChangeMerge merge) {
    const std::lock_guard lock(mutex_);
    Request& request = requests_[index];
    request.merge = merge;
    const bool was_urgent = request.bytes >= kUrgentBytes;
    request.bytes += bytes;
    if (!was_urgent && request.bytes >= kUrgentBytes) service_->wake();
}

void PendingListMerger::run_requests() {
    std::unique_lock lock(mutex_);
    const std::map<Index, Request> requests = std::exchange(requests_, {});
    lock.unlock();
    for (const auto& each : requests) {
        if (stop_.is_cancelled()) return;
        bool has_more = false;
        const Status merged = in_transaction(each.first, [&](ExecContext& context) -> Status {
            const BackgroundWork background;
            has_more = TRY(each.second.merge(each.first.storage, context));
            return {};
        });
        if (merged.ok() && has_more) request_merge(each.first, kUrgentBytes, each.second.merge);
    }
}

bool PendingListMerger::step() {
    run_requests();
    std::unique_lock lock(mutex_);
    for (auto next = indexes_.begin(); next != indexes_.end() && !stop_.is_cancelled();) {
        const auto at = next++;
        auto& [index, traffic] = *at;
        const std::int64_t now = clock_.monotonic_nanos();
        if (traffic.offered < due(traffic) &&
            std::chrono::nanoseconds(now - traffic.last_round) < pace_.every)
            continue;
        const bool is_busy = std::exchange(traffic.offered, 0) >= pace_.busy;
        if (!is_busy && !traffic.is_open && !traffic.is_unfinished) {
            indexes_.erase(at);
            continue;
        }
        const std::size_t admitted = traffic.admitted;
        lock.unlock();
        // A node whose roles cannot write the table leaves its list to the nodes that can.
        const Status round = run_round(index, is_busy);
        const bool is_done =
            round.ok() || round.error().state() == SqlState::kInsufficientPrivilege;
        lock.lock();
        if (is_done) traffic.admitted -= admitted;
        traffic.is_open = is_busy;
        traffic.is_unfinished = !is_done;
        traffic.last_round = now;
    }
    return false;
}

/// Holds no locks while it waits, so it never blocks other transactions for long.
Status PendingListMerger::run_round(const Index& index, bool stays_open) {
    std::uint64_t end_epoch = 0;
    TRY(in_transaction(index, [&](ExecContext& context) -> Status {
        end_epoch = TRY(rotate_pending_epoch(index.storage, stays_open, context.transaction));
        return {};
    }));
    if (end_epoch == 0) return {};
    const std::unique_ptr<SessionSlot> slot = node_.transactions.attach_session(0, &stop_);
    slot->set_database(index.database);
    // Bound the wait, because no other index is merged meanwhile.
    slot->set_lock_timeout(2 * pace_.every);
    TRY(await_pending_writers(index.table, *node_.transactions.begin(*slot)));
    TRY(in_transaction(index, [&](ExecContext& context) {
        const BackgroundWork background;
        return merge_pending_list(index.storage, end_epoch, context);
    }));
    folds_.fetch_add(1, std::memory_order_relaxed);
    return {};
}

Status PendingListMerger::in_transaction(const Index& index,
                                         const std::function<Status(ExecContext&)>& work) {
    const std::unique_ptr<SessionSlot> slot = node_.transactions.attach_session(0, &stop_);
    slot->set_database(index.database);
    const std::unique_ptr<Transaction> transaction = node_.transactions.begin(*slot);
    if (TRY(transaction->lock_relation(index.table, RelationLockMode::kAccessShare,
                                       WaitPolicy::kSkipLocked)) == LockOutcome::kNotAvailable)
        return Error(SqlState::kLockNotAvailable,
                     "could not merge the pending list: the table is being altered");
    // DROP DATABASE locks no table. The pinned snapshot keeps its keys from being purged before ours are written.
    const Snapshot snapshot = TRY(transaction->begin_statement());
    transaction->pin(snapshot);
    const CatalogPtr catalog = TRY(node_.catalog(index.database));  // keeps the types registered
    if (!has_valid_index(*catalog, index)) return {};
    PendingMergeEval eval(stop_);
    ExecContext context{*transaction, snapshot, eval, node_.temp, {node_.row_ids}};
    bool threw = false;
    TRY(guarded(threw, [&] { return work(context); }));
    return transaction->commit({.synchronous = false});
}

}  // namespace aerolith
