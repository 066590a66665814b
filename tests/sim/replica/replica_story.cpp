#include "sim/replica/replica_story.h"

#include "cluster/commands/write_transaction.h"
#include "common/bytes.h"

namespace aerolith::sim {

namespace {

constexpr std::uint64_t kFaultsMillis = 20'000;
constexpr std::uint64_t kRecoveryMillis = 30'000;
constexpr std::uint64_t kKeys = 10;
constexpr std::uint64_t kChangesOfMode = 100;  // one in so many steps
constexpr std::int64_t kMaxSetOffMicros = 3'600'000'000;

std::string key_of(std::uint64_t id) {
    std::string key = "k";
    append_big(key, id % kKeys);
    return key;
}

/// Whether the write has not happened and never will.
bool is_certain(const Error& error) {
    return error.state() != SqlState::kAdminShutdown &&
           error.state() != SqlState::kConnectionFailure;
}

std::string describe(const RaftReplica& replica) {
    const RaftStatus status = replica.status();
    std::string members;
    for (const RaftMember& member : status.configuration)
        members += fmt::format("{}{}", member.id, member.role == RaftRole::kVoter ? "" : "?");
    return fmt::format(
        " group {}: state {} term {} leader {} commit {} last {} applied {} members {}{}{}",
        replica.group(), static_cast<int>(status.state), status.term, status.leader, status.commit,
        status.last_index, replica.applied_index(), members,
        replica.is_suspended() ? " suspended" : "", replica.needs_state() ? " needs state" : "");
}

std::string entry_of(std::uint64_t id, Timestamp commit) {
    WriteTransactionBuilder builder({});
    std::string row;
    append_little(row, id);
    builder.add(WriteEffect::kReplace, key_of(id), row);
    std::string entry = builder.take();
    WriteTransactionBuilder::set_timestamp(entry, commit);
    return entry;
}

}  // namespace

ReplicaStory::ReplicaStory(std::uint64_t seed)
    : random_(seed),
      scheduler_(clock_, random_),
      network_(scheduler_, random_, [this](RaftNode from, RaftNode to, const std::string& frame) {
          ReplicaNode& node = *nodes_[to - 1];
          if (!node.up() || !are_of_one_mode(from, to)) return;
          node.groups().record_contact(from);
          node.groups().receive(from, frame);
      }) {
    count_ = random_.below(3) ? 3 : 5;
    kept_bytes_ = random_.below(2) ? 1 << 20 : 2 << 10;
    constexpr ReplicationMode kModes[] = {ReplicationMode::kUnsigned, ReplicationMode::kCrash,
                                          ReplicationMode::kByzantine};
    replication_ = {kModes[random_.below(std::size(kModes))]};
    if (replication_.mode == ReplicationMode::kByzantine && count_ == 3) count_ = 4;
    has_pauses_ = random_.below(2) == 0;
    network_.faults.delay_millis = 1 + random_.below(40);
    network_.faults.reorder = random_.below(2) == 0;
}

ReplicaStory::~ReplicaStory() {
    crash_all();
}

void ReplicaStory::crash_all() {
    for (auto& node : nodes_) {
        if (node->up()) node->crash();
    }
}

FetchState ReplicaStory::fetch_for(RaftNode id) {
    return [this, id](RaftNode from, std::string request, auto done) {
        fetch(id, from, std::move(request), std::move(done));
    };
}

std::unique_ptr<ReplicaNode> ReplicaStory::make_node(RaftNode id) {
    auto node = std::make_unique<ReplicaNode>(id, id == 1, clock_, scheduler_, random_, network_,
                                              fetch_for(id));
    node->kept_bytes = kept_bytes_;
    node->replication = replication_;
    return node;
}

std::vector<RaftNode> ReplicaStory::others_than(RaftNode id) const {
    std::vector<RaftNode> nodes;
    for (RaftNode other = 1; other <= count_; ++other) {
        if (other != id) nodes.push_back(other);
    }
    return nodes;
}

void ReplicaStory::start(ReplicaNode& node) {
    std::string wrong = node.start();
    if (!wrong.empty() && !may_fail_to_start(node.id())) fail(std::move(wrong));
}

void ReplicaStory::after_a_while(std::function<void()> then) {
    scheduler_.schedule_after(
        std::chrono::milliseconds(1 + random_.below(network_.faults.delay_millis)),
        std::move(then));
}

void ReplicaStory::fetch(RaftNode by, RaftNode from, std::string request,
                         std::function<void(Result<std::string>)> done) {
    ReplicaNode& asking = *nodes_[by - 1];
    ReplicaNode& asked = *nodes_[from - 1];
    const int life = asking.life();
    auto answered = std::make_shared<bool>(false);
    auto once = [&asking, life, answered, done](Result<std::string> answer) {
        if (*answered || !asking.up() || asking.life() != life) return;
        *answered = true;
        done(std::move(answer));
    };
    scheduler_.schedule_after(std::chrono::seconds(2),
                              [once] { once(Error(SqlState::kConnectionFailure, "no answer")); });
    after_a_while([this, &asking, &asked, request, once] {
        if (!asked.up() || network_.is_cut(asking.id(), asked.id()) ||
            !are_of_one_mode(asking.id(), asked.id()))
            return once(Error(SqlState::kConnectionFailure, "cut off"));
        auto answer =
            std::make_shared<Result<std::string>>(serve_state(asked, asking.id(), request));
        after_a_while([once, answer] { once(std::move(*answer)); });
    });
}

void ReplicaStory::create_nodes() {
    for (RaftNode id = 1; id <= count_; ++id) {
        nodes_.push_back(make_node(id));
        nodes_.back()->others = [this, id] { return others_than(id); };
        auto& on_fatal = nodes_.back()->on_fatal;
        if (!on_fatal) on_fatal = [this](std::string what) { fail(std::move(what)); };
    }
}

void ReplicaStory::create_and_start_nodes() {
    create_nodes();
    for (auto& node : nodes_) start(*node);
}

std::string ReplicaStory::run() {
    create_and_start_nodes();
    const std::int64_t end =
        clock_.monotonic_nanos() + static_cast<std::int64_t>(kFaultsMillis) * 1'000'000;
    while (clock_.monotonic_nanos() < end && failure_.empty()) {
        const bool pauses = has_pauses_ && random_.below(20) == 0;
        run_for(1 + random_.below(pauses ? 2000 : 60));
        if (failure_.empty()) disturb();
        if (changes_mode()) disturb_mode();
    }
    if (failure_.empty()) stop_faults();
    if (failure_.empty()) judge();
    return failure_;
}

void ReplicaStory::judge() {
    come_together();
    if (failure_.empty()) check_content();
}

void ReplicaStory::run_for(std::uint64_t millis) {
    bool over = false;
    scheduler_.schedule_after(std::chrono::milliseconds(millis), [&over] { over = true; });
    while (!over && failure_.empty()) {
        scheduler_.step();
        if (random_.below(50) == 0) check_leases();
    }
}

ReplicaNode* ReplicaStory::leader(std::uint64_t group) {
    ReplicaNode* found = nullptr;
    RaftTerm term = 0;
    for (auto& node : nodes_) {
        if (!node->up()) continue;
        const auto replica = node->groups().find(group);
        const Leadership leadership = replica ? replica->leadership() : Leadership();
        if (leadership.leader != node->id() || leadership.term <= term) continue;
        found = node.get();
        term = leadership.term;
    }
    return found;
}

void ReplicaStory::disturb() {
    const std::uint64_t choice = random_.below(100);
    ReplicaNode& node = some_node();
    if (choice >= 72 && skips_fault()) return;
    if (choice < 55) {
        if (!is_changing_mode()) propose();
    } else if (choice < 65) {
        grow();
    } else if (choice < 72) {
        if (node.up()) node.flush();
    } else if (choice < 88) {
        disturb_network();
    } else if (choice < 91) {
        if (node.up()) node.crash();
    } else if (choice < 96) {
        if (!node.up()) start(node);
    } else if (choice < 98) {
        if (ReplicaNode* from = leader())
            from->replica().transfer_leadership(node.id(), [](RaftOutcome) {});
    } else if (choice < 99) {
        const auto micros = static_cast<std::int64_t>(random_.below(2 * kMaxSetOffMicros));
        clock_.set_wall_off(micros - kMaxSetOffMicros);
    } else {
        node.disk().set_capacity(random_.below(2) ? UINT64_MAX : node.disk().used());
    }
}

/// What was never signed cannot be signed afterwards.
void ReplicaStory::change_mode() {
    if (replication_.mode == ReplicationMode::kUnsigned) return;
    const bool two_phases = replication_.mode == ReplicationMode::kByzantine;
    replication_.mode = two_phases ? ReplicationMode::kCrash : ReplicationMode::kByzantine;
    ++replication_.changes;
}

void ReplicaStory::disturb_mode() {
    if (random_.below(kChangesOfMode) == 0 && !is_changing_mode() && all_up() && is_together())
        change_mode();
    ReplicaNode& node = some_node();
    if (node.replication != replication_ && random_.below(5) == 0) follow_mode(node);
}

void ReplicaStory::follow_mode(ReplicaNode& node) {
    const bool was_up = node.up();
    if (was_up) node.crash();
    node.replication = replication_;
    if (was_up) start(node);
}

void ReplicaStory::disturb_network() {
    const RaftNode from = some_node().id(), to = some_node().id();
    switch (random_.below(6)) {
        case 0:
            network_.isolate(from, nodes_.size());
            return;
        case 1:
            network_.split(nodes_.size());
            return;
        case 2:
            if (from != to) network_.cut(from, to);
            return;
        case 3:
            network_.faults.loss_percent = random_.below(2) ? 5 : 0;
            network_.faults.duplicate_percent = random_.below(2) ? 5 : 0;
            return;
        default:
            network_.heal();
    }
}

void ReplicaStory::propose() {
    ReplicaNode* node = random_.below(5) ? leader() : &some_node();
    if (!node || !node->up()) return;
    for (std::uint64_t left = 1 + random_.below(5); left > 0; --left) {
        const Write write{++last_id_, {++last_commit_}};
        const bool believed = is_believed(node->id());
        node->replica().propose(
            entry_of(write.id, write.commit), {}, [this, write, believed](const Status& status) {
                if (!believed) return;
                if (status.ok()) {
                    acknowledged_[write.id] = write;
                    newest_acknowledged_ = std::max(newest_acknowledged_, write.commit);
                } else if (is_certain(status.error())) {
                    refused_[write.id] = write;
                }
            });
    }
}

void ReplicaStory::grow() {
    for (auto& node : nodes_) {
        if (!node->up()) continue;
        for (const auto& replica : node->groups().all()) {
            ReplicaNode* lead = leader(replica->group());
            const bool is_about_to = !lead && replica->group() == kSystemGroup &&
                                     replica->status().state == RaftState::kLeader;
            if (lead == node.get() || is_about_to) grow(*node, *replica);
        }
    }
}

void ReplicaStory::grow(ReplicaNode&, RaftReplica& replica) {
    const RaftConfiguration members = replica.status().configuration;
    for (auto& other : nodes_) {
        const RaftNode id = other->id();
        const RaftMember* member = find_member(members, id);
        if (member && member->role == RaftRole::kVoter) continue;
        replica.request(
            [id, known = member != nullptr](RaftCore& core) {
                return known ? core.change_role(id, RaftRole::kVoter) : core.add_member(id);
            },
            [](RaftOutcome) {});
        return;
    }
}

std::string ReplicaStory::where() {
    std::string text;
    for (auto& node : nodes_) {
        if (!node->up()) continue;
        text += fmt::format(" [node {} {}", node->id(), name_of(node->replica().replication()));
        for (const auto& replica : node->groups().all()) text += describe(*replica);
        text += "]";
    }
    return text;
}

bool ReplicaStory::is_together() {
    ReplicaNode* lead = leader();
    return lead && std::ranges::all_of(lead->groups().list(), [this](std::uint64_t group) {
               ReplicaNode* node = leader(group);
               return node && is_together(*node->groups().find(group));
           });
}

bool ReplicaStory::is_together(RaftReplica& leader) {
    if (count_voters(leader.status().configuration) != nodes_.size()) return false;
    return std::ranges::all_of(nodes_, [&](const std::unique_ptr<ReplicaNode>& node) {
        const auto replica = node->groups().find(leader.group());
        return replica && !replica->is_suspended() &&
               replica->applied_index() == leader.applied_index();
    });
}

void ReplicaStory::check_leases() {
    if (!checks_leases()) return;
    RaftNode holder = 0;
    for (auto& node : nodes_) {
        if (!node->up() || !is_believed(node->id())) continue;
        RaftReplica& replica = node->replica();
        if (std::string wrong = reads_.look(*node, clock_.monotonic_nanos(), newest_acknowledged_);
            !wrong.empty())
            return fail(std::move(wrong));
        if (!replica.holds_lease(replica.leadership().term)) continue;
        if (holder != 0) fail(fmt::format("nodes {} and {} hold a lease", holder, node->id()));
        holder = node->id();
        if (replica.visible() < newest_acknowledged_) {
            fail(fmt::format("node {} holds a lease and has not seen {}, only {}", holder,
                             newest_acknowledged_.value, replica.visible().value));
        }
    }
}

void ReplicaStory::stop_faults() {
    network_.heal();
    network_.faults.loss_percent = 0;
    network_.faults.duplicate_percent = 0;
    network_.faults.spike_millis = 0;
    for (auto& node : nodes_) {
        node->disk().set_capacity(UINT64_MAX);
        if (changes_mode() && node->replication != replication_) follow_mode(*node);
        if (!node->up()) start(*node);
    }
}

void ReplicaStory::come_together() {
    const std::size_t before = acknowledged();
    const std::int64_t end =
        clock_.monotonic_nanos() + static_cast<std::int64_t>(kRecoveryMillis) * 1'000'000;
    while (failure_.empty()) {
        if (clock_.monotonic_nanos() >= end) {
            return fail("the groups do not come together:" + where());
        }
        run_for(200);
        grow();
        propose();
        if (acknowledged() == before || !leader()) continue;
        quieten();
        run_for(500);
        if (is_together()) return;
    }
}

void ReplicaStory::check_content() {
    const std::string content = nodes_[0]->content();
    for (auto& node : nodes_) {
        if (node->content() != content)
            return fail(fmt::format("nodes 1 and {} hold different rows", node->id()));
    }
    check_writes(*nodes_[0]);
}

void ReplicaStory::check_writes(ReplicaNode& node) {
    auto holds = [&](const Write& write) {
        RowBuffer row;
        Result<bool> found = node.store().get(key_of(write.id), write.commit, row);
        return found.ok() && *found && load_little<std::uint64_t>(row.view().data()) == write.id;
    };
    for (const auto& [id, write] : acknowledged_) {
        if (!holds(write)) return fail(fmt::format("write {} was acknowledged and is lost", id));
    }
    for (const auto& [id, write] : refused_) {
        if (holds(write)) return fail(fmt::format("write {} was refused and is there", id));
    }
}

}  // namespace aerolith::sim
