#include "sim/replica/digest_story.h"

#include "cluster/commands/list.h"
#include "sim/replica/sim_signatures.h"

namespace aerolith::sim {

namespace {

constexpr std::uint64_t kDigestKeys = 40;
constexpr std::uint64_t kMaxShards = 8;
constexpr std::uint64_t kRoundMillis = 20'000;

std::string row_key(std::uint64_t number) {
    std::string key = "k";
    append_big(key, number);
    return key;
}

std::vector<Shard> stored_shards(MvccStore& store) {
    StoredShardMap stored;
    ASSERT(stored.refresh(store).ok());
    return stored.shards();
}

}  // namespace

/// Its service begins with the replica of the first group and ends with it.
class DigestStory::Node final : public ReplicaNode {
  public:
    using ReplicaNode::ReplicaNode;

    void make_service(DigestOptions options, Runtime runtime) {
        runtime_.emplace(runtime);
        service_ = std::make_unique<DigestService>(std::move(options), store(), *runtime_);
    }
    DigestService& service() { return *service_; }

  protected:
    void started() override { service_->start(replica()); }
    void stopping() override { service_->stop(); }
    void stopped() override { service_.reset(); }

  private:
    std::optional<Runtime> runtime_;
    std::unique_ptr<DigestService> service_;
};

/// The other nodes, for messages of digests.
class DigestStory::Peers final : public PeerNetwork {
  public:
    Peers(DigestStory& story, RaftNode self) : story_(story), self_(self) {}
    void send(RaftNode to, PeerService, std::string message) override {
        story_.carry(self_, to, std::move(message));
    }
    Result<std::string> call(RaftNode, PeerService, std::string, Deadline, CancelToken*) override {
        return Error(SqlState::kConnectionFailure, "nobody answers");
    }
    void give_up(RaftNode, PeerService) override {}
    bool connected(RaftNode) const override { return true; }
    bool is_responsive(RaftNode) const override { return true; }

  private:
    DigestStory& story_;
    RaftNode self_;
};

DigestStory::DigestStory(std::uint64_t seed) : ReplicaStory(seed) {}

DigestStory::Node& DigestStory::digest_node(RaftNode id) {
    return static_cast<Node&>(node(id));
}

DigestOptions DigestStory::options_for(RaftNode id) {
    Node* made = &digest_node(id);
    DigestOptions options;
    options.self = id;
    options.cluster = "sim";
    options.signatures = std::make_shared<SimSignatures>(id);
    options.interval = std::chrono::milliseconds(300);
    options.bucket_bytes = 100;
    options.leadership = [made] { return made->replica().leadership(); };
    options.jury = [made] {
        return DigestQuorum{made->replica().replication(), made->replica().status().configuration};
    };
    options.shards = [made] { return stored_shards(made->store()); };
    options.report = [this](Severity, const std::string& text) {
        if (victim_ == 0) fail("a warning for nothing: " + text);
    };
    options.on_differs = [this, id](const Error& error) {
        if (id != victim_) fail(fmt::format("node {}: {}", id, error.diagnostic().detail));
        found_out_.insert(id);
    };
    return options;
}

std::unique_ptr<ReplicaNode> DigestStory::make_node(RaftNode id) {
    // What the story gives its nodes goes over to one with a service.
    std::unique_ptr<ReplicaNode> plain = ReplicaStory::make_node(id);
    auto node =
        std::make_unique<Node>(id, id == 1, clock_, scheduler_, random_, network_, fetch_for(id));
    node->kept_bytes = plain->kept_bytes;
    node->replication = plain->replication;
    node->others = plain->others;
    auto peers = std::make_shared<Peers>(*this, id);
    node->configure = [this, id, peers, made = node.get()](RaftReplica& replica) {
        if (replica.group() != kSystemGroup) return;
        DigestOptions options = options_for(id);
        options.network = peers.get();
        made->make_service(std::move(options), {clock_, random_, made->disk(), scheduler_});
        replica.set_digest_hooks(made->service().hooks());
    };
    return node;
}

void DigestStory::carry(RaftNode from, RaftNode to, std::string message) {
    const NetworkFaults& faults = network_.faults;
    if (random_.below(100) < faults.loss_percent) return;
    scheduler_.schedule_after(
        std::chrono::milliseconds(1 + random_.below(faults.delay_millis)),
        [this, from, to, message] {
            if (to == 0 || to > count() || !node(to).up() || network_.is_cut(from, to)) return;
            digest_node(to).service().received(from, message);
        });
}

void DigestStory::propose() {
    ReplicaNode* lead = leader();
    if (!lead) return;
    for (std::uint64_t left = 1 + random_.below(4); left > 0; --left) write_rows(*lead);
    if (random_.below(15) == 0) split(*lead);
    ReplicaNode& any = node(1 + random_.below(count()));
    if (random_.below(3) == 0 && any.up()) collect(any);
}

void DigestStory::write_rows(ReplicaNode& node) {
    WriteTransactionBuilder builder({});
    for (std::uint64_t left = 1 + random_.below(3); left > 0; --left) {
        constexpr WriteEffect kEffects[] = {WriteEffect::kReplace, WriteEffect::kReplaceKeepingKeys,
                                            WriteEffect::kDelete, WriteEffect::kMove};
        std::string row = row_key(random_.next());
        builder.add(kEffects[random_.below(std::size(kEffects))],
                    row_key(random_.below(kDigestKeys)), row);
    }
    std::string entry = builder.take();
    WriteTransactionBuilder::set_timestamp(entry, {++last_commit_});
    node.replica().propose(std::move(entry), {},
                           [this](const Status& status) { acknowledged_ += status.ok(); });
}

void DigestStory::split(ReplicaNode& node) {
    // A change applies to the map that the leader has read, so no other may be under way.
    if (node.replica().applied_index() != node.replica().status().last_index || *is_splitting_)
        return;
    const std::vector<Shard> before = stored_shards(node.store());
    std::vector<Shard> shards = before;
    if (shards.size() >= kMaxShards) return;
    const std::string key = row_key(random_.below(kDigestKeys));
    const std::size_t at = shard_at(shards, key);
    if (shards[at].start == key) return;
    Shard upper{{++last_shard_}, kSystemGroup, key, shards[at].end};
    shards[at].end = key;
    shards.insert(shards.begin() + static_cast<std::ptrdiff_t>(at) + 1, std::move(upper));
    *is_splitting_ = true;
    node.replica().propose(
        encode_entry(SetGroupPlacement{{}, {}, ShardMapChange::between(before, shards)}),
        {.term = node.replica().leadership().term},
        [is_splitting = is_splitting_](const Status&) { *is_splitting = false; });
}

void DigestStory::collect(ReplicaNode& node) {
    node.store().set_horizon(node.replica().visible());
    (void)node.store().collect_garbage({});
}

void DigestStory::check_content() {
    auto rows_of_node = [](ReplicaNode& node) {
        std::string all;
        auto rows = node.store().engine().iterate(Family::kRows, {}, {});
        for (rows->seek({}); rows->valid(); rows->next()) {
            if (!read_version_head(rows->value())->deleted)
                all.append(rows->key()).append("=").append(rows->value()).append("\n");
        }
        return all;
    };
    const std::string rows = rows_of_node(node(1));
    for (RaftNode id = 2; id <= count(); ++id) {
        if (rows_of_node(node(id)) != rows)
            return fail(fmt::format("nodes 1 and {} hold different rows", id));
    }
}

std::optional<DigestRound> DigestStory::next_round() {
    auto newest = [this] {
        const std::vector<DigestRound> rounds = stored_rounds(node(1).store()).value();
        return rounds.empty() ? DigestRound() : rounds.back();
    };
    const RaftIndex before = newest().index;
    for (std::uint64_t waited = 0; waited < kRoundMillis; waited += 500) {
        ReplicaNode* lead = leader();
        if (lead && newest().index == before)
            digest_node(lead->id()).service().request_round_async();
        run_for(500);
        DigestRound round = newest();
        if (round.index > before && round.answers.size() == count()) return round;
    }
    fail("not all nodes say what they have" + where());
    return std::nullopt;
}

std::string DigestStory::damage(RaftNode victim) {
    OrderedStore& store = node(victim).store().engine();
    auto rows = store.iterate(Family::kRows, {}, {});
    std::vector<std::string> keys;
    for (rows->seek({}); rows->valid(); rows->next()) {
        if (!read_version_head(rows->value())->deleted) keys.emplace_back(rows->key());
    }
    if (keys.empty()) return {};
    const std::string key = keys[random_.below(keys.size())];
    std::string value;
    (void)store.get(Family::kRows, key, value);
    value.back() = static_cast<char>(value.back() ^ (1 << random_.below(8)));
    auto batch = store.new_batch();
    batch->put(Family::kRows, key, value);
    (void)store.write(*batch);
    return key;
}

void DigestStory::expect_exposed(RaftNode victim, const std::string& key) {
    const std::optional<DigestRound> round = next_round();
    if (!round) return;
    run_for(1000);
    const RaftReplica& replica = node(victim).replica();
    const DigestQuorum jury{replica.replication(), replica.status().configuration};
    for (RaftNode id = 1; id <= count(); ++id) {
        const std::vector<std::size_t> buckets = round->differing_buckets(jury, id);
        if (buckets.size() != (id == victim ? 1 : 0))
            return fail(fmt::format("node {} differs in {} buckets; node {} was damaged", id,
                                    buckets.size(), victim));
        if (id != victim) continue;
        const bool is_last = buckets[0] + 1 == round->plan.size();
        if (key < round->plan[buckets[0]].start ||
            (!is_last && key >= round->plan[buckets[0] + 1].start))
            return fail("the damage is in another bucket");
    }
    if (found_out_ != std::set<RaftNode>{victim})
        fail("the damaged node has not found out about itself");
}

void DigestStory::judge() {
    ReplicaStory::judge();
    const std::optional<DigestRound> whole = next_round();
    if (!whole) return;
    if (whole->has_differences()) return fail("nodes with the same rows have different digests");
    const RaftNode victim = 1 + random_.below(count());
    const std::string key = damage(victim);
    if (key.empty()) return;
    victim_ = victim;
    expect_exposed(victim, key);
}

}  // namespace aerolith::sim
