#include "sim/transactions/scripted_cluster.h"

#include "txn/gateway/commit_groups.h"

namespace aerolith::sim {

ScriptedCluster::ScriptedCluster(std::uint64_t seed, RaftNode nodes, std::uint32_t groups,
                                 GroupGuard disabled, ReplicationMode mode,
                                 std::function<void(TransactionNode&)> customize)
    : ReplicaStory(seed),
      layout_{groups},
      disabled_(disabled),
      customize_(std::move(customize)),
      peers_(scheduler_, random_, network_, nodes) {
    set_count(nodes);
    set_replication({mode});
    scheduler_.waiting_services = {"gateway", "leader", "rows", "groups"};
    // Otherwise the heartbeats of a large cluster would saturate the one simulated processor.
    if (nodes > 9) scheduler_.max_task_nanos = 20'000 / nodes;
    network_.faults = {};
    network_.faults.delay_millis = 1;
    peers_.intercept = [this](const Message& message) {
        if (observe) observe(message);
        while (holds_ && holds_(message)) {
            ++held_;
            if (message.kind == Message::Kind::kOneWay) return false;
            pass_simulated_time(std::chrono::milliseconds(2));
        }
        return true;
    };
    create_and_start_nodes();
    settle_members();
    move_leader(kSystemGroup, 1);
    create_shards();
}

ScriptedCluster::~ScriptedCluster() {
    release();
    observe = nullptr;
    network_.on_send = nullptr;
    crash_all();
}

std::unique_ptr<ReplicaNode> ScriptedCluster::make_node(RaftNode id) {
    auto made = std::make_unique<TransactionNode>(id, clock_, scheduler_, random_, network_, peers_,
                                                  fetch_for(id), [](TransactionNode&) {});
    made->replication = replication();
    made->commit_groups = layout_.count;
    made->disabled_guard = disabled_;
    made->shard_writes = 0;  // the shards stay in their groups
    if (customize_) customize_(*made);
    return made;
}

void ScriptedCluster::grow(ReplicaNode& node, RaftReplica& replica) {
    at(node.id()).advance_members(replica, count());
}

Result<std::string> ScriptedCluster::serve_state(ReplicaNode& asked, RaftNode from,
                                                 std::string_view request) {
    std::string answer = TRY(asked.groups().serve_state(from, request));
    if (alter_snapshot) alter_snapshot(asked.id(), answer);
    return answer;
}

std::vector<RaftNode> ScriptedCluster::voters_of(GroupId group) {
    std::vector<RaftNode> voters;
    if (ReplicaNode* first = leader(group))
        for (const RaftMember& member : first->groups().find(group)->status().configuration)
            if (member.role == RaftRole::kVoter) voters.push_back(member.id);
    return voters;
}

void ScriptedCluster::settle_members() {
    constexpr int kStableRounds = 300;  // the leader plans the members once a second
    std::vector<std::vector<RaftNode>> before;
    int stable = 0;
    run_until("stable members", [&] {
        grow();
        std::vector<std::vector<RaftNode>> voters{voters_of(kSystemGroup)};
        for (const GroupId group : layout_.groups()) voters.push_back(voters_of(group));
        const bool are_replicated =
            std::ranges::all_of(voters, [](const auto& each) { return each.size() >= 3; });
        stable = std::exchange(before, voters) == voters && are_replicated ? stable + 1 : 0;
        return stable == kStableRounds;
    });
}

// One more shard than groups, because the keys before the first one count for its group.
void ScriptedCluster::create_shards() {
    std::vector<std::string> keys(layout_.count + 1);
    for (std::uint32_t i = 0; i < keys.size(); ++i) {
        append_big(keys[i], kTable);
        append_big(keys[i], i);
    }
    must(1, [this, keys](Transaction& transaction) {
        std::vector<ShardStart> starts;
        for (const std::string& key : keys) starts.push_back({ShardStart::Group::kNew, key, {}});
        return at(1).cluster().place_shards(starts, transaction.session().cancel());
    });
    const ShardMap& map = at(1).cluster().groups().host().map;
    for (RaftNode id = 1; id <= count(); ++id)
        run_until("the routes",
                  [&] { return at(id).cluster().groups().routes().matches(*map.shards()); });
    for (const std::string& key : keys) shards_[map.shard_of(key).group] = key;
    if (shards_.size() != layout_.count) fail("a group has no shard");
}

void ScriptedCluster::run_until(std::string_view what, const std::function<bool()>& condition) {
    constexpr std::uint64_t kStepMillis = 5, kMaxMillis = 60'000;
    for (std::uint64_t millis = 0; !has_failed() && !condition(); millis += kStepMillis) {
        if (millis >= kMaxMillis) return fail(fmt::format("timed out waiting for {}", what));
        run_for(kStepMillis);
    }
}

void ScriptedCluster::restart_in_mode(ReplicationMode mode) {
    crash_all();
    set_replication({mode, replication().changes + 1, replication().first});
    for (RaftNode id = 1; id <= count(); ++id) node(id).replication = replication();
    for (RaftNode id = 1; id <= count(); ++id) start(node(id));
}

void ScriptedCluster::fix_delay(std::uint64_t millis) {
    network_.faults.delay_millis = millis;
    network_.faults.is_delay_fixed = true;
    scheduler_.max_task_nanos = 1000;
}

void ScriptedCluster::move_leader(GroupId group, RaftNode to) {
    run_until("a leadership transfer", [&] {
        ReplicaNode* from = leader(group);
        if (from == &node(to))
            return group == kSystemGroup || at(to).cluster().groups().leader(group) != nullptr;
        if (from) from->groups().find(group)->transfer_leadership(to, [](RaftOutcome) {});
        run_for(50);
        return false;
    });
}

void ScriptedCluster::await_leader(GroupId group) {
    run_until("a leader", [&] {
        ReplicaNode* next = leader(group);
        const auto serving = next ? at(next->id()).cluster().groups().leader(group) : nullptr;
        return serving && serving->is_current();
    });
}

ScriptedCluster::Task ScriptedCluster::spawn(RaftNode gateway, Body body) {
    Task task = std::make_shared<std::optional<Status>>();
    if (has_failed()) return task;
    at(gateway).run([&host = at(gateway), task, body = std::move(body)] {
        std::unique_ptr<SessionSlot> slot = host.open_session();
        Status done = body(*host.transactions().begin(*slot));
        host.close_session(std::move(slot));
        *task = std::move(done);
    });
    return task;
}

ScriptedCluster::Task ScriptedCluster::spawn_repeated(RaftNode gateway, std::uint64_t times,
                                                      Body body) {
    return spawn(gateway, [=, this](Transaction& first) -> Status {
        first.rollback();
        for (std::uint64_t done = 0; done < times; ++done)
            TRY(body(*at(gateway).transactions().begin(first.session())));
        return {};
    });
}

bool ScriptedCluster::join(const Task& task) {
    run_until("a transaction", [&] { return task->has_value(); });
    return task->has_value() && (*task)->ok();
}

void ScriptedCluster::must(RaftNode gateway, Body body) {
    if (const Task task = spawn(gateway, std::move(body)); !join(task) && task->has_value())
        fail(fmt::format("a transaction at node {} failed: {}", gateway,
                         (*task)->error().message()));
}

Timestamp ScriptedCluster::insert_decisions(RaftNode gateway, const std::vector<std::string>& keys,
                                            const std::string& row) {
    must(gateway, [=, this](Transaction& transaction) {
        const CommitGroupsHost& host = at(gateway).cluster().groups().host();
        WriteTransactionBuilder writes({});
        for (const std::string& key : keys) {
            const bool is_decision =
                key == decision_key(group_of_decision_key(key), number_of_decision_key(key));
            writes.add(is_decision ? WriteEffect::kInsertNew : WriteEffect::kReplace, key, row,
                       Timestamp());
        }
        SystemLockOwner owner(host.locks);
        return commit_in_system_group(host, owner, std::move(writes),
                                      transaction.session().cancel());
    });
    RowBuffer stored;
    return at(gateway).store().latest(keys.front(), stored).value().commit;
}

bool ScriptedCluster::is(const Message& message, Message::Kind kind, GroupMessage request) {
    return message.kind == kind && message.service == PeerService::kGroups &&
           static_cast<GroupMessage>(message.request[0]) == request;
}

bool ScriptedCluster::is(const Message& message, Message::Kind kind, LeaderRequest request) {
    return message.kind == kind && message.service == PeerService::kLeader &&
           static_cast<LeaderRequest>(message.request[1]) == request;
}

static Result<Snapshot> begin_by_key(Transaction& transaction, std::string_view key,
                                     std::optional<RowLockMode> lock) {
    const Transaction::RelationToLock table{
        ScriptedCluster::kTable,
        lock ? RelationLockMode::kRowExclusive : RelationLockMode::kAccessShare};
    if (TRY(transaction.lock_relations_locally({&table, 1})))
        return transaction.begin_point_statement(key, lock);
    return transaction.begin_statement(TRY(transaction.lock_relations({&table, 1})));
}

Result<int> ScriptedCluster::get(Transaction& transaction, const Snapshot& snapshot,
                                 std::string_view key) {
    RowBuffer row;
    return TRY(transaction.get(snapshot, key, row)) ? std::stoi(std::string(row.view())) : 0;
}

Result<int> ScriptedCluster::select(Transaction& transaction, std::string_view key) {
    return get(transaction, TRY(begin_by_key(transaction, key, std::nullopt)), key);
}

Status ScriptedCluster::increment(Transaction& transaction, std::string_view key) {
    TRY(begin_by_key(transaction, key, RowLockMode::kUpdate));
    TRY(transaction.lock_row(key, RowLockMode::kUpdate));
    RowBuffer row;
    if (!TRY(transaction.latest(key, row)).exists())
        return transaction.put(key, "1", PutKind::kInsertNew);
    return transaction.put(key, std::to_string(std::stoi(std::string(row.view())) + 1),
                           PutKind::kReplace);
}

ScriptedCluster::Body ScriptedCluster::update(std::vector<std::string> keys) {
    return [keys = std::move(keys)](Transaction& transaction) -> Status {
        for (const std::string& key : keys) TRY(increment(transaction, key));
        return transaction.commit();
    };
}

Status ScriptedCluster::update_in_place(Transaction& transaction, const std::string& key) {
    const Transaction::RelationToLock table{kTable, RelationLockMode::kRowExclusive};
    const Snapshot snapshot =
        TRY(transaction.begin_statement(TRY(transaction.lock_relations({&table, 1}))));
    const int value = TRY(get(transaction, snapshot, key));
    TRY(transaction.lock_row(key, RowLockMode::kNoKeyUpdate));
    return transaction.put(key, std::to_string(value + 1), PutKind::kReplace);
}

void ScriptedCluster::pass_simulated_time(std::chrono::milliseconds duration) {
    Event never;
    (void)wait(never, Deadline::after(duration));
}

}  // namespace aerolith::sim
