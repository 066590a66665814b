// Gossip of signed attestations, and of evidence against Byzantine nodes.
#include "cluster/commands/list.h"
#include "cluster/replica/raft_replica.h"
#include "cluster/shards/shard_map.h"

namespace aerolith {

/// The evidence is verified later, once the keys of its signers are known.
Status RaftReplica::load_evidence() {
    if (group() != kSystemGroup) return {};  // other groups get evidence from the system group
    auto states = store_.iterate_state(state_names::kEvidencePrefix);
    for (states->seek(state_names::kEvidencePrefix); states->valid(); states->next()) {
        Evidence evidence = TRY(decode_evidence(states->value()));
        recorded_.insert(evidence.accused());
        stored_evidence_.push_back(std::move(evidence));
    }
    return states->status();
}

Result<std::set<RaftNode>> RaftReplica::accused() const {
    std::set<RaftNode> accused;
    if (options_.signing.replication.mode == ReplicationMode::kUnsigned) return accused;
    auto states = store_.iterate_state(state_names::kEvidencePrefix);
    for (states->seek(state_names::kEvidencePrefix); states->valid(); states->next()) {
        const Evidence evidence = TRY(decode_evidence(states->value()));
        if (convicts(gate_.context(), *options_.signing.signatures, evidence))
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

/// A replica that was offline during a conviction learns of it from the log.
void RaftReplica::note_evidence(std::string_view entry) {
    ByteReader reader(entry);
    const Result<CommandKind> kind = reader.get<CommandKind>();
    if (!gate_.signs() || !kind.ok() || *kind != SetEvidence::kId) return;
    const Result<SetEvidence> command = SetEvidence::decode(reader);
    if (!command.ok()) return;
    Result<Evidence> evidence = decode_evidence(command->evidence);
    if (evidence.ok()) stored_evidence_.push_back(std::move(evidence).value());
}

void RaftReplica::verify_stored_evidence() {
    for (const Evidence& evidence : stored_evidence_) gate_.attestations().accuse(evidence);
    std::erase_if(stored_evidence_, [this](const Evidence& evidence) {
        return gate_.convicted().contains(evidence.accused());
    });
}

void RaftReplica::gossip() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (!gate_.signs() || now < gossip_at_) return;
    gossip_at_ = now + 2 * nanos(options_.raft.heartbeat);
    verify_stored_evidence();
    std::vector<SignedAttestation> heard = gate_.attestations().recent_attestations();
    const bool is_news = heard != gossip_ || gate_.convicted().size() != recorded_.size();
    if (!is_news && now < gossip_again_at_) return;
    gossip_again_at_ = now + kGossipAgainNanos;
    gossip_ = std::move(heard);
    RaftFrame frame;
    frame.sent_at = now;
    frame.certified = gate_.certified();
    frame.statements = gossip_;
    frame.backing = gate_.sender().backing(0, {});
    for (const auto& [node, evidence] : gate_.convicted())
        frame.evidence.push_back(encode_evidence(evidence));
    if (frame.statements.empty() && frame.evidence.empty()) return;
    const std::string bytes = encode_frame(frame);
    for (const RaftMember& member : core_->status().configuration) {
        if (member.id != self() && member.role != RaftRole::kSpare &&
            !gate_.convicted().contains(member.id))
            send_(member.id, bytes);
    }
}

void RaftReplica::record_evidence() {
    if (!core_->leads() || group() != kSystemGroup) return;
    for (const auto& [node, evidence] : gate_.convicted()) {
        if (!recorded_.insert(node).second) continue;
        if (!convicts(gate_.context(), *options_.signing.signatures, evidence))
            continue;  // found in another group, and verifiable only there
        stir();
        const std::string bytes = encode_evidence(evidence);
        auto entry = std::make_shared<const std::string>(encode_entry(SetEvidence{node, bytes}));
        waiting_.push_back(
            {hard_state_.term, std::move(entry), [this, node = node](const Status& status) {
                 if (!status.ok()) recorded_.erase(node);
             }});
    }
}

}  // namespace aerolith
