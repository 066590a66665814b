// Gossip of signed attestations, and of evidence against Byzantine nodes.
#include "cluster/commands/list.h"
#include "cluster/replica/raft_replica.h"
#include "cluster/shards/shard_map.h"
#include "cluster/state/system_entry_checker.h"

namespace aerolith {

Result<std::set<RaftNode>> RaftReplica::accused() const {
    std::set<RaftNode> accused;
    if (options_.signing.replication.mode == ReplicationMode::kUnsigned) return accused;
    auto states = store_.iterate_state(state_names::kEvidencePrefix);
    for (states->seek(state_names::kEvidencePrefix); states->valid(); states->next()) {
        const Evidence evidence = TRY(decode_evidence(states->value()));
        if (is_valid_evidence(options_.signing.cluster, *options_.signing.signatures, evidence))
            accused.insert(evidence.accused());
    }
    TRY(states->status());
    return accused;
}

void RaftReplica::convict(const Evidence& evidence) {
    enqueue([this, evidence] {
        if (gate_.signs() && !gate_.convicted().contains(evidence.accused()))
            gate_.attestations().convict(evidence);
    });
}

void RaftReplica::gossip() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    const std::optional<std::string> frame = evidence_.poll_gossip(now, options_.raft.heartbeat);
    if (!frame) return;
    std::vector<RaftNode> peers;
    for (const RaftMember& member : core_->status().configuration) {
        if (member.id != self() && member.role != RaftRole::kSpare &&
            !gate_.convicted().contains(member.id))
            peers.push_back(member.id);
    }
    // Each recipient verifies the signatures, so a random sample keeps a node's work independent of the cluster's size.
    // In byzantine mode, members also learn of certificates from gossip.
    constexpr std::size_t kFanOut = 4;
    while (peers.size() > kFanOut && !gate_.is_byzantine_mode()) {
        peers[runtime_.random.below(peers.size())] = peers.back();
        peers.pop_back();
    }
    for (const RaftNode peer : peers) send_(peer, *frame);
}

void RaftReplica::record_evidence() {
    if (!core_->leads() || group() != kSystemGroup) return;
    for (const auto& [node, evidence] : gate_.convicted()) {
        if (!evidence_.begin_recording(node)) continue;
        const std::string bytes = encode_evidence(evidence);
        auto entry = std::make_shared<const std::string>(encode_entry(SetEvidence{node, bytes}));
        if (!is_well_formed_system_entry(*entry)) continue;
        waiting_.push_back(
            {hard_state_.term, std::move(entry), [this, node = node](const Status& status) {
                 // The replicas would ignore the entry again.
                 if (!status.ok() && status.error().state() != SqlState::kSerializationFailure)
                     evidence_.recording_failed(node);
             }});
    }
}

}  // namespace aerolith
