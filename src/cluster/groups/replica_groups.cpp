#include "cluster/groups/replica_groups.h"

#include "cluster/groups/group_frames.h"
#include "cluster/snapshots/group_copy.h"
#include "cluster/state/state_names.h"
#include "common/assert.h"
#include "common/mutex_held.h"

namespace aerolith {

namespace {

/// Minimum log retention per group for lagging followers, regardless of the number of groups.
constexpr std::size_t kMinKeptBytes = 256u << 10;

}  // namespace

ReplicaGroups::ReplicaGroups(ReplicaGroupsOptions options, MvccStore& store, LogStore& log,
                             Runtime& runtime, Send send, FetchState fetch)
    : options_(std::move(options)),
      kept_bytes_(options_.replica.kept_bytes),
      store_(store),
      log_(log),
      runtime_(runtime),
      send_(std::move(send)),
      fetch_(std::move(fetch)),
      exports_(runtime.clock),
      liveness_(options_.replica.raft.election_timeout) {}

ReplicaGroups::~ReplicaGroups() {
    stop();
}

Status ReplicaGroups::open() {
    DEBUG_ASSERT(!system_ && !started_);
    std::shared_ptr<RaftReplica> system = make(kSystemGroup);
    system_ = system.get();
    replicas_.emplace(kSystemGroup, std::move(system));
    {
        std::lock_guard creating(create_mutex_);
        logs_ = TRY(recover_logs(log_));
        without_state_ = TRY(is_installing_snapshot(store_));
        if (!without_state_) TRY(begin(*system_));
    }
    return without_state_ ? Status() : follow_stored_map();
}

std::shared_ptr<RaftReplica> ReplicaGroups::make(std::uint64_t group) {
    RaftReplicaOptions options = options_.replica;
    options.raft.group = group;
    options.founder = options.founder && group == kSystemGroup;
    options.last_contact = [this](RaftNode node) { return liveness_.last_contact(node); };
    if (group == kSystemGroup)  // a GroupCopy polls instead
        options.need_state = [this] { wants_system_snapshot_ = true; };
    options.on_conviction = [this, group](const Evidence& evidence) {
        share(group, evidence);
        if (group == kSystemGroup && options_.replica.on_conviction)
            options_.replica.on_conviction(evidence);
    };
    auto send = [this, group](RaftNode to, const std::string& frame) {
        stepper_of(group).send(to, group, frame);
    };
    auto replica =
        std::make_shared<RaftReplica>(std::move(options), store_, log_, runtime_, std::move(send));
    if (options_.configure) options_.configure(*replica);
    if (group != kSystemGroup)
        for (const auto& [node, evidence] : system_->evidence()) replica->convict(evidence);
    return replica;
}

Status ReplicaGroups::begin(RaftReplica& replica) {
    DEBUG_ASSERT(is_held(create_mutex_));
    RecoveredLog log;
    if (auto found = logs_.find(replica.group()); found != logs_.end()) {
        log = std::move(found->second);
        logs_.erase(found);
    }
    TRY(replica.recover(std::move(log)));
    if (std::string marker;
        TRY(store_.get_state(state_names::incomplete_group(replica.group()), marker)))
        replica.suspend();
    if (started_) stepper_of(replica.group()).add(replica);
    return {};
}

Status ReplicaGroups::refresh_map() {
    DEBUG_ASSERT(is_held(create_mutex_));
    TRY(map_.refresh(store_));
    if (options_.on_map) options_.on_map(map_.shards());
    return {};
}

Status ReplicaGroups::follow_stored_map() {
    std::lock_guard creating(create_mutex_);
    if (stopping_) return {};
    TRY(refresh_map());
    std::set<std::uint64_t> groups;
    for (std::size_t i = 0; i < map_.shards().size(); i = end_of_run(map_.shards(), i))
        groups.insert(map_.shards()[i].group);
    std::erase_if(groups, [this](std::uint64_t group) {
        const std::lock_guard lock(mutex_);
        return replicas_.contains(group) || deleted_.contains(group);
    });
    for (std::uint64_t group : groups) TRY(create(group));
    if (!groups.empty()) lead_news_.deliver_again();
    share_memory();
    return {};
}

Status ReplicaGroups::create(std::uint64_t group) {
    DEBUG_ASSERT(is_held(create_mutex_));
    if (std::string record; TRY(store_.get_state(
            state_names::group_record(group, GroupCopy::kDeletedRecord), record))) {
        logs_.erase(group);
        const std::lock_guard lock(mutex_);
        deleted_[group] = true;
        return {};
    }
    std::shared_ptr<RaftReplica> replica = make(group);
    TRY(begin(*replica));
    if (started_) start_group_copies();
    std::lock_guard lock(mutex_);
    replicas_.emplace(group, std::move(replica));
    return {};
}

Status ReplicaGroups::close(std::uint64_t group, GroupCopy& copy) {
    if (const std::shared_ptr<RaftReplica> replica = find(group)) {
        (void)replica->suspend_unless_past(UINT64_MAX);
        replica->detach();
        stepper_of(group).remove(*replica);
        replica->stop();
        const std::lock_guard lock(mutex_);
        replicas_.erase(group);
        deleted_[group] = false;
    }
    TRY(copy.erase_for_good());
    share_memory();
    const std::lock_guard lock(mutex_);
    deleted_[group] = true;
    return {};
}

/// Divides the log retention budget among the groups.
void ReplicaGroups::share_memory() {
    std::lock_guard lock(mutex_);
    const std::size_t share = kept_bytes_ / replicas_.size();
    for (const auto& [group, replica] : replicas_)
        replica->set_kept_bytes(std::max(share, std::min(kept_bytes_, kMinKeptBytes)));
}

void ReplicaGroups::start(Report report) {
    while (steppers_.size() < options_.threads)
        steppers_.push_back(std::make_unique<ReplicaStepper>("raft", log_, runtime_,
                                                             options_.replica.log_poll, send_));
    if (report) report_ = std::move(report);
    start_system_copy();
    keep_alive_ = runtime_.scheduler.start_service(
        {"heartbeat", {}, std::chrono::milliseconds(options_.replica.raft.heartbeat / 2)}, [this] {
            keep_alive();
            return false;
        });
    std::lock_guard creating(create_mutex_);
    started_ = true;
    if (list().size() > 1) start_group_copies();
    if (without_state_) return wants_system_snapshot_.store(true);
    for (const auto& replica : all()) stepper_of(replica->group()).add(*replica);
}

void ReplicaGroups::disconnected(RaftNode node) {
    for (const auto& replica : all()) replica->disconnected(node);
}

void ReplicaGroups::keep_alive() {
    liveness_.tick(runtime_.clock.monotonic_nanos());
    for (const auto& replica : all()) {
        // A former member of a commit group would take a heartbeat for its promotion, and fetch the rows again.
        const bool skips_spares = replica.get() != system_;
        const auto members = skips_spares ? replica->status().configuration : RaftConfiguration();
        replica->keep_alive([&](RaftNode to, const std::string& frame) {
            const RaftMember* member = find_member(members, to);
            if (skips_spares && (!member || member->role == RaftRole::kSpare)) return;
            std::string message;
            append_group_frame(message, frame.empty() ? kHeartbeatGroup : replica->group(), frame);
            send_(to, std::move(message));
        });
    }
    lead_news_.run(all(), runtime_.clock.monotonic_nanos(),
                   [this](RaftNode to, const std::string& news) {
                       std::string message;
                       append_group_frame(message, kLeaderAnnouncementGroup, news);
                       send_(to, std::move(message));
                   });
}

void ReplicaGroups::stop() {
    {
        std::lock_guard creating(create_mutex_);
        if (std::exchange(stopping_, true)) return;
    }
    group_services_.clear();
    system_copy_.reset();
    keep_alive_.reset();
    for (const auto& replica : all()) replica->detach();
    for (const auto& stepper : steppers_) stepper->stop();
    for (const auto& replica : all()) replica->stop();
}

std::shared_ptr<RaftReplica> ReplicaGroups::find(std::uint64_t group) const {
    std::lock_guard lock(mutex_);
    auto found = replicas_.find(group);
    return found == replicas_.end() ? nullptr : found->second;
}

std::vector<std::uint64_t> ReplicaGroups::list() const {
    std::lock_guard lock(mutex_);
    std::vector<std::uint64_t> groups;
    for (const auto& [group, replica] : replicas_) groups.push_back(group);
    return groups;
}

std::vector<std::shared_ptr<RaftReplica>> ReplicaGroups::all() const {
    std::lock_guard lock(mutex_);
    std::vector<std::shared_ptr<RaftReplica>> replicas;
    for (const auto& [group, replica] : replicas_) replicas.push_back(replica);
    return replicas;
}

void ReplicaGroups::receive(RaftNode from, std::string_view message, bool is_admitted) {
    (void)for_each_group_frame(message, [&](std::uint64_t group, std::string_view frame) {
        if (group == kLeaderAnnouncementGroup) return lead_news_.receive(from, frame);
        if (const auto replica = is_admitted ? find(group) : nullptr) replica->receive(from, frame);
    });
}

Result<std::map<std::uint64_t, std::uint64_t>> ReplicaGroups::droppable(std::uint64_t log_bytes) {
    std::map<std::uint64_t, std::uint64_t> indexes;
    for (const auto& replica : all()) {
        replica->log_has_grown(log_bytes);
        indexes[replica->group()] = TRY(replica->droppable_index());
    }
    std::lock_guard lock(mutex_);
    for (const auto& [group, is_erased] : deleted_) indexes[group] = is_erased ? UINT64_MAX : 0;
    return indexes;
}

std::set<RaftNode> ReplicaGroups::joined_nodes() const {
    std::set<RaftNode> nodes;
    for (const RaftMember& member : system_->status().configuration) {
        if (member.role != RaftRole::kSpare) nodes.insert(member.id);
    }
    return nodes;
}

void ReplicaGroups::share(std::uint64_t found_in, const Evidence& evidence) {
    for (const auto& replica : all()) {
        if (replica->group() != found_in) replica->convict(evidence);
    }
}

}  // namespace aerolith
