#include "txn/group_service/group_service.h"

#include "cluster/raft/raft_configuration.h"
#include "common/tenant_registry.h"
#include "storage/mvcc/change_tracker.h"
#include "storage/mvcc/clone_store.h"
#include "txn/group_service/receipts.h"
#include "txn/local_rows/execute_row_read.h"
#include "txn/placement/group_health.h"
#include "txn/placement/group_repair.h"
#include "txn/placement/unavailable_keys.h"

namespace aerolith {

constexpr std::chrono::milliseconds kBusyInterval{20}, kIdleInterval{500};
constexpr std::size_t kStampService = 0, kRecallService = 1;

static void note_reads(const ReadCurrentRow& request, WriteLoad& load) {
    load.note_read(request.key);
}

static void note_reads(const ReadGroupRows& request, WriteLoad& load) {
    for (const std::string& key : request.read.keys) load.note_read(key);
    for (const SpanRead& scan : request.read.scans) load.note_read(scan.span.start);
    if (!request.only_index && !request.read.has_keys() && reads_at_snapshot(request.read.kind))
        load.note_read(request.read.span.start);
}

template <class Request>
static Result<std::string> serve_group_request(GroupLeader& leader, std::string_view body,
                                               CancelToken& cancel, auto&... load) {
    const Request request = TRY(decode_fields<Request>(body));
    (note_reads(request, load), ...);
    return encode_fields(TRY(leader.serve(request, cancel)));
}

/// Serves a read as work of the tenant that the request names.
static Result<ReadGroupRows::Answer> serve_charged_read(GroupLeader& leader,
                                                        const ReadGroupRows& request,
                                                        TenantRegistry* tenants,
                                                        CancelToken& cancel) {
    Tenant* tenant =
        tenants && !StatementMeter::running() ? tenants->find(request.tenant) : nullptr;
    if (!tenant) return leader.serve(request, cancel);
    StatementUse use{cancel};
    use.tenant = tenant;
    StatementMeter meter(use);
    const StatementMeter::Scope scope(meter);
    meter.disarm();  // the answer is bounded, and the leader does not expect exceptions
    return leader.serve(request, cancel);
}

GroupService::GroupService(CommitGroupsHost host)
    : groups_(std::move(host), *this, [this](GroupId group) { return leader(group); }),
      stamper_({host_.system, load_, host_.disabled, [this] { return leaders(); },
                [this] { wake_service(kStampService); }}) {}

// Each task can block on another node, and must not delay the others.
void GroupService::start() {
    const std::lock_guard lock(mutex_);
    DEBUG_ASSERT(services_.empty());
    Scheduler& scheduler = host_.runtime.scheduler;
    services_.push_back(scheduler.start_service(
        {"groups"}, [this] { return stamper_.run_in_background(stopping_); }));
    services_.push_back(scheduler.start_service({"groups"}, [this] {
        recall_leases();
        return false;
    }));
    const auto every = [&](int millis, std::function<void()> task) {
        services_.push_back(scheduler.start_service(
            {"groups", {}, std::chrono::milliseconds(millis)}, [task = std::move(task)] {
                task();
                return false;
            }));
    };
    const auto interval = std::make_shared<std::chrono::milliseconds>(kBusyInterval);
    services_.push_back(scheduler.start_service(
        {"groups", {}, kBusyInterval, [interval] { return *interval; }}, [this, interval] {
            *interval = follow_leaderships();
            return false;
        }));
    woken_by_changes_ = {services_.back().get()};
    every(200, [this] { (void)publish_resolved(); });
    every(200, [this] { recover_transactions(); });
    every(2000, [this] { (void)forget_outcomes(); });
    every(200, [this] {
        expire_former_leaders();
        if (std::ranges::any_of(leaders(),
                                [](const auto& each) { return !each->due_leases().empty(); }))
            wake_service(kRecallService);
        if (const std::uint64_t wanted = flushes_wanted_;
            wanted > flushes_done_ && host_.store.engine().flush().ok())
            flushes_done_ = wanted;
    });
    // A former owner that is down cannot reject requests.
    every(1000, [this] {
        if (!groups_.routes().matches(*host_.map.shards()))
            (void)groups_.routes().refresh(stopping_);
    });
    const auto between_moves = [this] {
        const bool are_idle =
            std::ranges::all_of(movers_, [](const auto& each) { return each.second.is_idle(); });
        return are_idle ? kIdleInterval : kBusyInterval;
    };
    services_.push_back(scheduler.start_service({"groups", {}, kBusyInterval, between_moves},
                                                [this] { return move_shards(); }));
    woken_by_changes_.push_back(services_.back().get());
}

void GroupService::wake() {
    const std::lock_guard lock(mutex_);
    for (Service* service : woken_by_changes_) service->wake();
}

void GroupService::wake_service(std::size_t position) {
    const std::lock_guard lock(mutex_);
    if (!services_.empty()) services_[position]->wake();
}

void GroupService::stop() {
    stopping_.cancel(CancelReason::kShutdown);
    std::unique_lock lock(mutex_);
    woken_by_changes_.clear();
    auto services = std::exchange(services_, {});
    lock.unlock();
    services.clear();
    movers_.clear();
    for (const auto& each : leaders()) each->end();
    lock.lock();
    leaders_.clear();
    leaders_in_repair_.clear();
    former_leaders_.clear();
}

std::shared_ptr<GroupLeader> GroupService::leader(GroupId group) {
    const std::lock_guard lock(mutex_);
    const auto found = leaders_.find(group);
    return found == leaders_.end() ? nullptr : found->second;
}

std::vector<std::shared_ptr<GroupLeader>> GroupService::leaders() {
    const std::lock_guard lock(mutex_);
    std::vector<std::shared_ptr<GroupLeader>> all;
    for (const auto& [group, each] : leaders_) all.push_back(each);
    return all;
}

// A leader also ends when one of its proposals fails, which wakes no service.
std::chrono::milliseconds GroupService::follow_leaderships() {
    std::set<GroupId> groups;
    for (const GroupId group : host_.layout.groups()) groups.insert(group);
    for (const auto& each : leaders()) groups.insert(each->group());
    bool is_settled = true;
    for (const GroupId group : groups) is_settled &= follow_leadership(group).ok();
    const std::lock_guard lock(mutex_);
    if (!is_settled || !leaders_in_repair_.empty()) return kBusyInterval;
    return leaders_.empty() ? kIdleInterval : 5 * kBusyInterval;
}

Status GroupService::follow_leadership(GroupId group) {
    if (const auto previous = leader(group)) {
        previous->follow_mode();
        previous->resolve_announced();
        if (previous->is_current()) return {};
        previous->end();
        const std::lock_guard lock(mutex_);
        leaders_.erase(group);
        former_leaders_.insert(
            {group, {previous, Deadline::after(host_.system.timeouts().next_leader)}});
    }
    if (const auto previous = leader_in_repair(group)) {
        if (previous->is_current() && TRY(is_being_repaired(host_.store, group))) return {};
        previous->end();
        const std::lock_guard lock(mutex_);
        leaders_in_repair_.erase(group);
    }
    TRY(stopping_.check());
    const std::shared_ptr<RaftReplica> replica = host_.find(group);
    const Leadership leadership = replica ? replica->leadership() : Leadership();
    if (leadership.leader != host_.system.self()) return {};
    const auto next = std::make_shared<GroupLeader>(
        GroupLeader::Host{
            host_.store, host_.disabled,
            [this](bool may_wait) { may_wait ? stamper_.run_here() : wake_service(kStampService); },
            [this] { wake_service(kRecallService); }, host_.spill,
            host_.commits.large_commit_bytes(),
            std::bind_front(&JournalAnnouncer::note_record, &announcer_),
            [this] { return host_.system.applied(); }},
        replica, leadership.term);
    TRY(next->recover(stopping_));
    const std::uint64_t replacements = host_.store.replacements();
    const OracleTime time = TRY(host_.now(stopping_));
    // After a restart or a snapshot, the store can have commits that are newer than any that this node has seen.
    if (std::exchange(tracked_store_, replacements) != replacements)
        host_.store.watch().note_missed(time.timestamp);
    if (TRY(is_being_repaired(host_.store, group))) {
        TRY(next->discard_earlier_locks(time.timestamp, stopping_));
        const std::lock_guard lock(mutex_);
        leaders_in_repair_[group] = next;
        return {};
    }
    const std::set<RaftNode> revoked = TRY(inherit_locks(*next));
    {
        // A successor can request the locks as soon as the identity is in the log, even if this leader never serves.
        const std::lock_guard lock(mutex_);
        former_leaders_.insert(
            {group, {next, Deadline::after(host_.system.timeouts().next_leader)}});
    }
    TRY(next->log_identity(revoked, time.timestamp, stopping_));
    (void)next->advance(time);
    const std::lock_guard lock(mutex_);
    leaders_[group] = next;
    for (Service* service : woken_by_changes_) service->wake();
    return {};
}

bool GroupService::poll_activity() {
    const std::uint64_t statements = groups_.point_statements();
    return std::exchange(polled_statements_, statements) != statements ||
           groups_.count_running() > 0;
}

Status GroupService::publish_resolved() {
    if (host_.byzantine) {  // each member computes its own
        for (const GroupId group : host_.layout.groups())
            groups_.rows().catch_up(group, host_.system.visible(), stopping_);
        return {};
    }
    groups_.update_resolved_lag();
    const OracleTime time = TRY(oracle_.poll(poll_activity(), stopping_));
    for (const auto& each : leaders()) {
        const Result<ResolvedTimestamp> resolved = each->advance(time);
        if (!resolved.ok()) continue;
        // A node that misses the message gets the next one, and until then asks the leader.
        Publication& published = published_[each->group()];
        const bool is_new = published.resolved.timestamp != resolved->timestamp;
        if (is_new) groups_.rows().note_resolved(each->group(), published.resolved = *resolved);
        const std::shared_ptr<RaftReplica> replica = host_.find(each->group());
        if (!replica) continue;
        const RaftConfiguration members = replica->status().configuration;
        const std::string message =
            encode_fields(ResolvedTimestamp::kKind, each->group(), published.resolved);
        const auto send = [this](RaftNode to, const std::string& state) {
            host_.network.send(to, PeerService::kGroups, state);
        };
        // Only the members read rows at this timestamp.
        std::map<RaftNode, std::string> outsiders;
        for (const RaftNode node : host_.members()) {
            if (!find_member(members, node))
                outsiders[node] = message;
            else if (is_new && node != host_.system.self())
                send(node, message);
        }
        published.to_outsiders.update(outsiders, host_.runtime.clock.monotonic_nanos(), send);
    }
    return {};
}

bool GroupService::move_shards() {
    std::erase_if(movers_, [](const auto& each) { return !each.second.is_current(); });
    bool continues = false;
    for (const auto& each : leaders()) {
        if (!each->is_current()) continue;
        const Result<bool> moved = movers_.try_emplace(each->group(), host_, groups_.client(), each)
                                       .first->second.step(stopping_);
        continues = continues || (moved.ok() && *moved);
    }
    return continues;
}

void GroupService::announce_record(RaftNode to, const JournalGrew& message) {
    if (to == host_.system.self()) return receive_announcement(message);
    host_.network.send(to, PeerService::kGroups,
                       encode_fields(JournalGrew::kKind, kSystemGroup, message));
}

void GroupService::receive_announcement(const JournalGrew& message) {
    if (host_.byzantine || !host_.system.try_reach(message.time)) return;
    if (message.kind == JournalKind::kChanges) journals_.note_changes(message.time.timestamp);
    if (message.kind == JournalKind::kNotifications && host_.notified) host_.notified();
}

void GroupService::received(RaftNode from, std::string_view message) {
    FieldReader reader(message);
    GroupMessage kind{};
    GroupId group = 0;
    reader(kind, group);
    if (kind == GroupMessage::kResolved) {
        ResolvedTimestamp resolved;
        reader(resolved);
        if (reader.finish().ok() && !host_.byzantine) groups_.rows().note_resolved(group, resolved);
    } else if (kind == GroupMessage::kJournalGrew) {
        JournalGrew announcement;
        reader(announcement);
        if (reader.finish().ok()) receive_announcement(announcement);
    } else if (kind == GroupMessage::kShuttingDown) {
        const std::lock_guard lock(mutex_);
        shutting_down_[from] = Deadline::after(3 * host_.system.timeouts().next_leader);
    } else if (const auto own = leader(group); own && kind == GroupMessage::kResolve) {
        ResolveCommit outcome;
        reader(outcome);
        if (reader.finish().ok()) own->resolve(outcome);
    }
}

Result<std::string> GroupService::serve_measurement(GroupLeader& leader, std::string_view body) {
    const MeasureKeys request = TRY(decode_fields<MeasureKeys>(body));
    // A flush would block the thread of the network.
    if (request.flushes) {
        const std::uint64_t wanted = ++flushes_wanted_;
        const Deadline deadline = Deadline::after(4 * kGroupWaitSlice);
        for (; flushes_done_ < wanted; host_.system.pause())
            if (deadline.passed() || host_.system.stopped()) return no_leader_error();
    }
    const SpanSet owned = leader.ownership().owned;
    (void)load_.advance(host_.runtime.clock.monotonic_nanos());
    MeasureKeys::Answer answer{{}, load_.busy_keys()};
    for (const KeySpan& span : request.spans) {
        std::optional<RangeLoad>& load = answer.loads.emplace_back();
        if (!owned.covers(span)) continue;
        const Shard keys{{}, leader.group(), span.start, span.end};
        // Shared rows take no space, unless the balancer moves them.
        load = {host_.store.clones().own_bytes(span), load_.per_second(keys), load_.middle(keys)};
    }
    return encode_fields(answer);
}

Result<std::string> GroupService::called(RaftNode from, std::string_view request,
                                         CancelToken& cancel) {
    ByteReader reader(request);
    const auto kind = TRY(reader.get<GroupMessage>());
    const auto group = TRY(reader.get<GroupId>());
    if (host_.byzantine) {
        if (auto reply = serve_in_byzantine_mode(from, kind, group, reader.rest(), cancel))
            return std::move(*reply);
    }
    if (kind == GroupMessage::kInheritLocks) return hand_over_locks(group, reader.rest(), cancel);
    if (kind == GroupMessage::kRecallLease) return groups_.return_lease(group, reader.rest());
    if (kind == GroupMessage::kReportLocks) return groups_.report_locks(group);
    if (kind >= GroupMessage::kListReplicas && kind <= GroupMessage::kCorrectOwnership)
        return serve_repair(kind, group, reader.rest(), cancel);
    if (kind == GroupMessage::kReadReplica) return serve_replica_read(host_, group, reader.rest());
    if (kind == GroupMessage::kListCopies) return encode_fields(groups_with_local_rows(host_));
    if (kind == GroupMessage::kRunning) return encode_fields(groups_.running());
    const auto own = leader(group);
    if (!own) return no_leader_error();
    switch (kind) {
        case GroupMessage::kLock:
            return serve_group_request<LockKeys>(*own, reader.rest(), cancel);
        case GroupMessage::kRead: {
            const auto rows = TRY(decode_fields<ReadGroupRows>(reader.rest()));
            if (rows.read.kind == RowReadKind::kJournal && is_journal_key(rows.read.span.start) &&
                journal_kind_of(rows.read.span.start) != JournalKind::kChunks)
                announcer_.note_read(from, journal_kind_of(rows.read.span.start), rows.read.at);
            note_reads(rows, load_);
            return encode_fields(TRY(serve_charged_read(*own, rows, host_.tenants, cancel)));
        }
        case GroupMessage::kMeasureJournal:
            return encode_fields(TRY(
                journals_.serve(group, TRY(decode_fields<MeasureJournal>(reader.rest())), cancel)));
        case GroupMessage::kReadCurrent:
            return serve_group_request<ReadCurrentRow>(*own, reader.rest(), cancel, load_);
        case GroupMessage::kVote:
            return serve_group_request<RequestGroupVote>(*own, reader.rest(), cancel);
        case GroupMessage::kStage:
            return serve_group_request<StageWrites>(*own, reader.rest(), cancel);
        case GroupMessage::kFinish:
            return serve_group_request<FinishCommit>(*own, reader.rest(), cancel);
        case GroupMessage::kListLocks:
            return serve_group_request<ListKeyLocks>(*own, reader.rest(), cancel);
        case GroupMessage::kReceipt:
            return serve_receipt(groups_, group, reader.rest(), cancel);
        case GroupMessage::kMeasure:
            return serve_measurement(*own, reader.rest());
        case GroupMessage::kListOwned:
            return serve_group_request<ListOwnedKeys>(*own, reader.rest(), cancel);
        case GroupMessage::kStageHandover:
            return serve_group_request<StageHandover>(*own, reader.rest(), cancel);
        case GroupMessage::kAdopt:
            return serve_group_request<AdoptKeys>(*own, reader.rest(), cancel);
        default:
            return FieldReader::corrupt();
    }
}

}  // namespace aerolith
