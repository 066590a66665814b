// Counts the work of each node for an update in byzantine mode, in clusters with one commit group for every four nodes.
#include <random>

#include "sim/replica/sim_signatures.h"
#include "sim/transactions/group_scenarios.h"
#include "sim/transactions/scripted_cluster.h"

namespace aerolith::sim {
namespace {

/// Counts the signatures that a node creates or verifies. Like NodeSignatures, it pays only once for each.
class CountedSignatures final : public SimSignatures {
  public:
    using SimSignatures::SimSignatures;

    Ed25519Signature sign(std::string_view bytes) const override {
        return *seen_.insert(SimSignatures::sign(bytes)).first;
    }
    bool is_of(RaftNode node, std::string_view bytes,
               const Ed25519Signature& signature) const override {
        seen_.insert(signature);
        return SimSignatures::is_of(node, bytes, signature);
    }
    std::size_t count() const { return seen_.size(); }

  private:
    mutable std::set<Ed25519Signature> seen_;
};

/// The work of one node, divided by the number of updates in the cluster.
struct UpdateWork {
    double messages = 0, signatures = 0, log_bytes = 0;
};

/// Each client has a row in every group, and updates one of them at random.
class CutLoad {
  public:
    explicit CutLoad(RaftNode nodes)
        : nodes_(nodes),
          groups_(static_cast<std::uint32_t>(nodes / 4)),
          cluster_(1, nodes, groups_, GroupGuard::kNone, ReplicationMode::kByzantine,
                   [this](TransactionNode& node) {
                       node.signatures = signatures_[node.id()] =
                           std::make_shared<CountedSignatures>(node.id());
                   }) {}

    /// Returns the highest value of each figure, or nullopt if the script has failed.
    std::optional<UpdateWork> measure() {
        insert_rows();
        run_clients(groups_ + 1);  // acquires the leases, and writes the handover marks
        const auto count = [this](RaftNode from, RaftNode to) {
            for (const RaftNode id : {from, to}) work_[id].messages += share();
        };
        cluster_.network().on_send = count;
        cluster_.observe = [=](const SimPeers::Message& each) { count(each.caller, each.callee); };
        const RaftIndex entries_before = cluster_.at(1).replica().applied_index();
        add_totals(-share());
        run_clients(kUpdates);
        add_totals(share());
        if (!cluster_.failure().empty()) {
            fmt::print("FAILED: {}\n", cluster_.failure());
            return std::nullopt;
        }
        const RaftIndex entries = cluster_.at(1).replica().applied_index() - entries_before;
        fmt::print("{} nodes, for each update: {:.3f} system entries\n", nodes_,
                   static_cast<double>(entries) * share());
        UpdateWork busiest;
        for (const auto& [id, work] : work_) {
            fmt::print("  node {:2}: {:5.2f} messages, {:5.2f} signatures, {:5.0f} log bytes\n", id,
                       work.messages, work.signatures, work.log_bytes);
            busiest = {std::max(busiest.messages, work.messages),
                       std::max(busiest.signatures, work.signatures),
                       std::max(busiest.log_bytes, work.log_bytes)};
        }
        return busiest;
    }

  private:
    static constexpr std::uint64_t kClientsPerNode = 16, kUpdates = 16;

    double share() const { return 1.0 / static_cast<double>(nodes_ * kClientsPerNode * kUpdates); }

    void insert_rows() {
        for (GroupId group = kFirstCommitGroup; group < kFirstCommitGroup + groups_; ++group) {
            const std::vector<RaftNode> members = cluster_.voters_of(group);
            if (members.size() != 4) return cluster_.fail("a group does not have four members");
            cluster_.move_leader(group, std::ranges::max(members));
            cluster_.must(1, [=, this](Transaction& transaction) -> Status {
                for (std::uint64_t client = 0; client < nodes_ * kClientsPerNode; ++client)
                    TRY(transaction.put(cluster_.key_in(group, client), "0", PutKind::kInsertNew));
                return transaction.commit();
            });
        }
    }

    void run_clients(std::uint64_t updates) {
        std::vector<ScriptedCluster::Task> tasks;
        for (std::uint64_t client = 0; client < nodes_ * kClientsPerNode; ++client) {
            const RaftNode gateway = 1 + client / kClientsPerNode;
            tasks.push_back(cluster_.spawn_repeated(
                gateway, updates, [=, this](Transaction& transaction) -> Status {
                    const GroupId group = kFirstCommitGroup + random_() % groups_;
                    TRY(ScriptedCluster::update_in_place(transaction,
                                                         cluster_.key_in(group, client)));
                    return transaction.commit();
                }));
        }
        for (const ScriptedCluster::Task& task : tasks)
            if (!cluster_.join(task)) cluster_.fail("a client has failed");
    }

    void add_totals(double factor) {
        for (RaftNode id = 1; id <= nodes_; ++id) {
            work_[id].signatures += factor * static_cast<double>(signatures_[id]->count());
            work_[id].log_bytes +=
                factor * static_cast<double>(cluster_.at(id).log().statistics().appended_bytes);
        }
    }

    const RaftNode nodes_;
    const std::uint32_t groups_;
    std::mt19937_64 random_;
    std::map<RaftNode, std::shared_ptr<CountedSignatures>> signatures_;
    std::map<RaftNode, UpdateWork> work_;
    ScriptedCluster cluster_;
};

}  // namespace

bool compare_cut_load(std::uint64_t few_nodes, std::uint64_t many_nodes) {
    const std::optional<UpdateWork> few = CutLoad(few_nodes).measure();
    const std::optional<UpdateWork> many = CutLoad(many_nodes).measure();
    if (!few || !many) return false;
    const double messages = few->messages / many->messages,
                 signatures = few->signatures / many->signatures;
    fmt::print(
        "busiest node, {} nodes over {}: {:.2f} for messages, {:.2f} for signatures, {:.2f} for "
        "log bytes\n",
        few_nodes, many_nodes, messages, signatures, few->log_bytes / many->log_bytes);
    return std::min(messages, signatures) >= 2;
}

}  // namespace aerolith::sim
