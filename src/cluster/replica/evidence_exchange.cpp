#include "cluster/replica/evidence_exchange.h"

#include "cluster/commands/list.h"
#include "cluster/replica/raft_frame.h"
#include "cluster/shards/shard_map.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

/// The evidence is verified later, once the keys of its signers are known.
Status EvidenceExchange::load(MvccStore& store) {
    if (group_ != kSystemGroup) return {};  // other groups get evidence from the system group
    auto states = store.iterate_state(state_names::kEvidencePrefix);
    for (states->seek(state_names::kEvidencePrefix); states->valid(); states->next()) {
        Evidence evidence = TRY(decode_evidence(states->value()));
        recorded_.insert(evidence.accused());
        stored_evidence_.push_back(std::move(evidence));
    }
    return states->status();
}

/// A replica that was offline during a conviction learns of it from the log.
void EvidenceExchange::note_applied(std::string_view entry) {
    ByteReader reader(entry);
    const Result<CommandKind> kind = reader.get<CommandKind>();
    if (!gate_.signs() || !kind.ok() || *kind != SetEvidence::kId) return;
    const Result<SetEvidence> command = decode_body<SetEvidence>(reader);
    if (!command.ok()) return;
    Result<Evidence> evidence = decode_evidence(command->evidence);
    if (evidence.ok()) stored_evidence_.push_back(std::move(evidence).value());
}

void EvidenceExchange::verify_stored() {
    for (const Evidence& evidence : stored_evidence_) gate_.attestations().accuse(evidence);
    std::erase_if(stored_evidence_, [this](const Evidence& evidence) {
        return gate_.convicted().contains(evidence.accused());
    });
}

std::optional<std::string> EvidenceExchange::poll_gossip(std::int64_t now, RaftMillis heartbeat) {
    if (!gate_.signs() || now < gossip_at_) return std::nullopt;
    gossip_at_ = now + 2 * nanos(heartbeat);
    verify_stored();
    std::vector<SignedAttestation> heard = gate_.attestations().recent_attestations();
    const bool is_news = heard != gossip_ || gate_.convicted().size() != recorded_.size();
    if (!is_news && now < gossip_again_at_) return std::nullopt;
    repeat_nanos_ = is_news || gate_.is_byzantine_mode()
                        ? kMinRepeatNanos
                        : std::min(2 * repeat_nanos_, kMaxRepeatNanos);
    gossip_again_at_ = now + repeat_nanos_;
    gossip_ = std::move(heard);
    RaftFrame frame;
    frame.sent_at = now;
    frame.certified = gate_.certified();
    frame.statements = gossip_;
    frame.backing = gate_.sender().backing(0, {});
    for (const auto& [node, evidence] : gate_.convicted())
        frame.evidence.push_back(encode_evidence(evidence));
    if (frame.statements.empty() && frame.evidence.empty()) return std::nullopt;
    return encode_frame(frame);
}

}  // namespace aerolith
