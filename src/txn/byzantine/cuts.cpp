#include "txn/byzantine/cuts.h"

#include "cluster/raft/raft_configuration.h"
#include "cluster/state/commit_checker.h"
#include "txn/byzantine/decisions.h"
#include "txn/gateway/member_state.h"
#include "txn/locks/lock_conflicts.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith {

// Weak table locks do not conflict with each other, so the order of the transactions in a cut does not matter.
static bool fit_cut(const std::vector<TableLockCondition>& tables,
                    const std::vector<LockCondition>& rows) {
    const auto is_weak = [](const TableLockCondition& lock) {
        return lock.mode <= TableLockCondition::kModes && (lock_bit(lock.mode) & kWeakModes) != 0 &&
               lock.conflicts == lock_conflicts(LockClass::kRelation, lock.mode);
    };
    const auto is_of_group_row = [](const LockCondition& lock) {
        return lock.is_from_commit_group && lock.name.space == LockCondition::Space::kRow &&
               lock.mode <= LockCondition::kModes && lock.row_key.empty();
    };
    const auto leaves_trace = [](const LockCondition& lock) { return lock.mode != 0; };
    return tables.size() <= CutOrder::kMaxLocks && std::ranges::all_of(tables, is_weak) &&
           std::ranges::all_of(rows, is_of_group_row) &&
           std::cmp_less_equal(std::ranges::count_if(rows, leaves_trace), CutOrder::kMaxLocks);
}

bool fits_cut(const CommitConditions& conditions) {
    return conditions.reads.empty() && !conditions.commits_prepared &&
           fit_cut(conditions.locks, conditions.held_locks);
}

static Result<bool> has_prepared_transaction(MvccStore& store) {
    const KeySpan span = PreparedTransaction::head_keys();
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
    for (rows->seek(span.start); rows->valid(); rows->next())
        if (!TRY(read_version_head(rows->value())).deleted) return true;
    TRY(rows->status());
    return false;
}

Result<bool> needs_own_decision(MvccStore& store, const CheckShare& share) {
    const std::uint64_t replacements = store.replacements();
    if (TRY(last_system_commit(store)) == Timestamp()) return true;
    for (const LockCondition& lock : share.updated_rows) {
        const LockTraces::Conflict conflict = TRY(LockTraces::find_conflict(store, lock));
        if (conflict.commit || conflict.may_be_evicted) return true;
    }
    if (share.snapshot && TRY(has_prepared_transaction(store))) return true;
    return TRY(last_system_commit(store)) == Timestamp() || store.replacements() != replacements;
}

std::string signed_order(std::string_view cluster, GroupId group, CutOrder order) {
    order.signature.bytes = {};
    return "aerolith order " + LoggedWrites::hash(encode_fields(cluster, group, order));
}

/// Returns whether the gateway of the share has requested its commit. `share` is nullptr if the entry is no pending
/// `Prepare`, so that a cut does not affect it.
static Result<bool> is_valid_order(const CommitGroupsHost& host, GroupId group,
                                   const CutOrder& order, const CheckedShare* share) {
    const std::shared_ptr<RaftReplica> system = host.find(kSystemGroup);
    if (order.rows.size() > CutOrder::kMaxLocks || !fit_cut(order.tables, order.rows)) return false;
    if (!system->guards().on(SigningGuards::kCutOrders)) return true;
    if (share && (share->index != order.index || share->gateway != order.signature.node ||
                  share->digest != order.digest || !order.scope.covers(share->scope)))
        return false;
    const SigningOptions& signing = system->signing();
    return is_signed_by_member(host.store, signing, signed_order(signing.cluster, group, order),
                               order.signature);
}

bool CutBuilder::add(const CutOrder& order) {
    if (!entries_.empty() &&
        std::max(*entries_.rbegin(), order.index) - std::min(*entries_.begin(), order.index) >=
            GroupCut::kMaxSpan)
        return false;
    // The replicas check all locks of a commit before they record its traces.
    for (const LockCondition& lock : order.rows) {
        const auto found = rows_.find({lock.name.high, lock.name.low});
        if (found == rows_.end() || !guards_.on(SigningGuards::kCutRowLocks)) continue;
        if ((found->second.left & lock.conflicts) != 0 ||
            (found->second.excluded & lock_bit(lock.mode)) != 0)
            return false;
    }
    for (const LockCondition& lock : order.rows) {
        LockModes& modes = rows_[{lock.name.high, lock.name.low}];
        modes.left |= lock_bit(lock.mode);
        modes.excluded |= lock.conflicts;
        conditions_.held_locks.push_back(lock);
    }
    for (const TableLockCondition& lock : order.tables) {
        const auto same = std::ranges::find_if(conditions_.locks, [&](const auto& other) {
            return other.table == lock.table && other.mode == lock.mode;
        });
        if (same == conditions_.locks.end())
            conditions_.locks.push_back(lock);
        else
            same->since = std::min(same->since, lock.since);
    }
    entries_.insert(order.index);
    authors_[{order.signature.node, order.role}].add(order.scope);
    return true;
}

std::string CutBuilder::key(GroupId group) const {
    return cut_key(group, *entries_.rbegin());
}

GroupCut CutBuilder::cut() const {
    GroupCut cut;
    for (const RaftIndex index : entries_) cut.add_entry(*entries_.rbegin() - index);
    for (const auto& [author, scope] : authors_)
        cut.authors.push_back({author.first, author.second, scope});
    return cut;
}

Result<CutSignature> confirm_cut(CommitGroups& groups, GroupId group, const ConfirmCut& request,
                                 CancelToken& cancel) {
    if (request.orders.empty() || request.orders.size() > GroupCut::kMaxSpan)
        return FieldReader::corrupt();
    const RaftIndex last = std::ranges::max(request.orders, {}, &CutOrder::index).index;
    const MemberState state = TRY(await_member(groups, group, cancel, [&]() -> Result<MemberState> {
        if (groups.host().find(group)->applied_index() < last)
            return GroupClient::unavailable(group);
        return MemberState::read(groups, group);
    }));
    if (state.applied_before < last) return GroupClient::unavailable(group);
    std::map<RaftIndex, const CheckedShare*> pending;
    for (const auto& [name, share] : state.shares) pending[share.index] = &share;
    const std::shared_ptr<RaftReplica> system = groups.host().find(kSystemGroup);
    CutBuilder builder(system->guards());
    for (const CutOrder& order : request.orders)
        if (!TRY(is_valid_order(groups.host(), group, order, pending[order.index])) ||
            !builder.add(order))
            return FieldReader::corrupt();
    const SigningOptions& signing = system->signing();
    return CutSignature{system->self(),
                        signing.signatures->sign_and_cache(builder.cut().signed_bytes(
                            signing.cluster, builder.key(group), builder.conditions()))};
}

// One order that the members or the system group reject would fail the whole cut.
Result<bool> CutMaker::admits(const CutOrder& order) {
    const CommitGroupsHost& host = groups_.host();
    const std::optional<CheckedShare> share =
        TRY(read_checked_share(host.store, group_, order.id.name()));
    if (!share || !TRY(is_valid_order(host, group_, order, &*share))) return false;
    for (const TableLockCondition& lock : order.tables)
        if (!TRY(still_holds(host.store, lock))) return false;
    for (const LockCondition& lock : order.rows) {
        const LockTraces::Conflict conflict = TRY(LockTraces::find_conflict(host.store, lock));
        if (conflict.commit || conflict.may_be_evicted) return false;
    }
    return true;
}

Result<Timestamp> CutMaker::serve(const JoinCut& request, CancelToken& cancel,
                                  CancelToken& cancel_cut) {
    const std::shared_ptr<GroupLeader> leader = groups_.leader(group_);
    if (!leader || !leader->is_checked()) return no_leader_error();
    if (!TRY(admits(request.order))) return Timestamp();
    await_cut(*leader, request.order, cancel, cancel_cut);
    if (leader->prepared(request.order.id.transaction)) return Timestamp();
    // The client should find its rows unlocked.
    (void)leader->serve(FinishCommit{{request.order.id, std::nullopt}}, cancel);
    return groups_.host().system.visible();
}

void CutMaker::await_cut(GroupLeader& leader, const CutOrder& order, CancelToken& cancel,
                         CancelToken& cancel_cut) {
    const auto own = std::make_shared<Waiter>(Waiter{order});
    const Deadline deadline = groups_.host().system.next_leader_deadline();
    std::unique_lock lock(mutex_);
    queue_.push_back(own);
    if (have_orders_arrived_ && queue_.size() >= expected_orders_)
        std::exchange(have_orders_arrived_, nullptr)->set();
    while (!own->is_done && !cancel.is_cancelled() && !deadline.passed()) {
        if (!is_busy_) {
            make_cut(lock, leader, cancel_cut);
            continue;
        }
        const std::shared_ptr<Event> woken = own->woken = std::make_shared<Event>();
        lock.unlock();
        (void)wait(*woken, deadline, &cancel);
        lock.lock();
    }
    std::erase(queue_, own);
    if (!is_busy_ && !queue_.empty() && queue_.front()->woken)
        std::exchange(queue_.front()->woken, nullptr)->set();
}

// Such an order is about one round trip away. If it missed this cut, it would wait for longer and need another one.
void CutMaker::await_orders(std::unique_lock<std::mutex>& lock, GroupLeader& leader,
                            CancelToken& cancel) {
    lock.unlock();
    const auto names = read_checked_share_names(groups_.host().store, group_);
    const auto is_undecided = [&](const std::string& name) {
        const std::string_view id = CommitId::transaction_in(name);
        return id.size() == 2 * sizeof(std::uint64_t) &&
               leader.prepared({load_big<RaftNode>(id.data()),
                                load_big<std::uint64_t>(id.data() + sizeof(RaftNode))});
    };
    const auto expected =
        static_cast<std::size_t>(names.ok() ? std::ranges::count_if(*names, is_undecided) : 0);
    lock.lock();
    if (queue_.size() >= expected) return;
    expected_orders_ = expected;
    const std::shared_ptr<Event> arrived = have_orders_arrived_ = std::make_shared<Event>();
    lock.unlock();
    (void)wait(
        *arrived,
        Deadline::after(std::min<std::chrono::nanoseconds>(last_duration_, kGroupWaitSlice / 5)),
        &cancel);
    lock.lock();
}

void CutMaker::make_cut(std::unique_lock<std::mutex>& lock, GroupLeader& leader,
                        CancelToken& cancel) {
    is_busy_ = true;
    if (!next_cut_at_.passed()) {
        lock.unlock();
        Event never;
        (void)wait(never, next_cut_at_, &cancel);
        lock.lock();
    } else {
        await_orders(lock, leader, cancel);
    }
    CutBuilder builder(groups_.host().find(kSystemGroup)->guards());
    ConfirmCut request;
    Waiters batch;
    for (std::shared_ptr<Waiter>& waiter : std::exchange(queue_, {})) {
        const bool fits = batch.size() < GroupCut::kMaxSpan && builder.add(waiter->order);
        if (fits) request.orders.push_back(waiter->order);
        (fits ? batch : queue_).push_back(std::move(waiter));
    }
    lock.unlock();
    const std::int64_t began = current_clock().monotonic_nanos();
    // After a failure, each gateway aborts its attempt unless the cut has taken effect.
    if (commit(builder, request, cancel).ok()) {
        std::vector<CommitId> ids;
        for (const CutOrder& order : request.orders) ids.push_back(order.id);
        (void)log_decided_commits(groups_, leader, ids);
        last_duration_ = std::chrono::nanoseconds(current_clock().monotonic_nanos() - began);
        next_cut_at_ = Deadline::after(pause_after(batch.size(), last_duration_));
    }
    lock.lock();
    is_busy_ = false;
    for (const std::shared_ptr<Waiter>& waiter : batch) {
        waiter->is_done = true;
        if (waiter->woken) std::exchange(waiter->woken, nullptr)->set();
    }
}

// All nodes verify each cut. A busy group therefore makes cuts only for the share of the time that its members have of
// the nodes, so that more groups do not mean more cuts for each node.
std::chrono::nanoseconds CutMaker::pause_after(std::size_t orders,
                                               std::chrono::nanoseconds duration) const {
    constexpr std::size_t kMinOrders = 4;  // fewer clients would only wait for each other
    constexpr double kMaxFactor = 3;
    const std::shared_ptr<RaftReplica> own = groups_.host().find(group_);
    if (orders < kMinOrders || !own) return {};
    const auto nodes = static_cast<double>(groups_.host().members().size());
    const auto members =
        static_cast<double>(std::max<std::size_t>(count_voters(own->status().configuration), 1));
    const auto pause = duration * std::clamp(nodes / members - 1, 0.0, kMaxFactor);
    return std::min<std::chrono::nanoseconds>(
        std::chrono::duration_cast<std::chrono::nanoseconds>(pause), kGroupWaitSlice);
}

Status CutMaker::commit(const CutBuilder& builder, const ConfirmCut& orders, CancelToken& cancel) {
    const CommitGroupsHost& host = groups_.host();
    const std::string key = builder.key(group_);
    CommitConditions conditions = builder.conditions();
    GroupCut cut = builder.cut();
    const std::string bytes =
        cut.signed_bytes(host.find(kSystemGroup)->signing().cluster, key, conditions);
    cut.signatures = TRY(collect_signatures(bytes, orders, cancel));
    WriteTransactionBuilder writes({});
    writes.add(WriteEffect::kInsertNew, key, encode_fields(cut), Timestamp());
    CommitRequest request;
    request.entry = writes.take();
    request.cancel = &cancel;
    request.conditions = &conditions;
    SystemLockOwner owner(host.locks);
    return host.system_commits().commit(owner, std::move(request));
}

// Only as many members as needed verify the orders. One that fails or is slow is asked last for the next cut.
Result<std::vector<CutSignature>> CutMaker::collect_signatures(const std::string& bytes,
                                                               const ConfirmCut& orders,
                                                               CancelToken& cancel) {
    const CommitGroupsHost& host = groups_.host();
    const std::shared_ptr<RaftReplica> system = host.find(kSystemGroup), own = host.find(group_);
    const std::size_t needed = TRY(signatures_for_cut(host.store, group_));
    if (!own || needed == 0) return GroupClient::unavailable(group_);
    const SigningOptions& signing = system->signing();
    std::vector<CutSignature> signatures{
        {system->self(), signing.signatures->sign_and_cache(bytes)}};
    std::vector<RaftNode> others;
    for (const RaftNode node : voters_of(own->status().configuration))
        if (node != system->self() && host.network.is_responsive(node)) others.push_back(node);
    const std::string request = encode_fields(ConfirmCut::kKind, group_, orders);
    for (std::size_t asked = 0, first = first_signer_; signatures.size() < needed;) {
        TRY(cancel.check());
        std::vector<PeerNetwork::Request> calls;
        while (asked < others.size() && signatures.size() + calls.size() < needed)
            calls.push_back({others[(first + asked++) % others.size()], request});
        if (calls.empty()) return GroupClient::unavailable(group_);
        const Deadline slow = Deadline::after(kGroupWaitSlice / 5);
        for (const Result<std::string>& reply :
             groups_.client().call_nodes(std::move(calls), cancel)) {
            if (!reply.ok()) continue;
            const Result<CutSignature> answer = decode_fields<CutSignature>(*reply);
            if (answer.ok() &&
                std::ranges::count(signatures, answer->node, &CutSignature::node) == 0 &&
                TRY(is_signed_by_member(host.store, signing, bytes, *answer)))
                signatures.push_back(*answer);
        }
        if (signatures.size() < needed || slow.passed()) ++first_signer_;
    }
    return signatures;
}

}  // namespace aerolith
