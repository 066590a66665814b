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
        note_stored(TRY(decode_evidence(states->value())));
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
    if (!evidence.ok()) return;
    note_stored(std::move(evidence).value());
    verify_stored();
}

/// In crash mode, a faulty leader can store invalid evidence. The next leader then records it again.
void EvidenceExchange::note_stored(Evidence evidence) {
    const RaftNode node = evidence.accused();
    recorded_.erase(node);
    stored_evidence_.insert_or_assign(node, std::move(evidence));
}

void EvidenceExchange::verify_stored() {
    std::erase_if(stored_evidence_, [this](const auto& each) {
        if (!gate_.signs() || !gate_.attestations().verifies(each.second)) return false;
        gate_.attestations().convict(each.second);
        recorded_.insert(each.first);
        return true;
    });
}

std::optional<std::string> EvidenceExchange::poll_gossip(std::int64_t now, RaftMillis heartbeat) {
    if (!gate_.signs() || now < gossip_at_) return std::nullopt;
    // In byzantine mode, every member receives and verifies each frame. The period therefore grows with the group.
    const auto periods = static_cast<std::int64_t>(
        gate_.is_byzantine_mode() ? count_voters(gate_.log().members()) / 3 : 1);
    gossip_at_ = now + 2 * nanos(heartbeat) * std::max<std::int64_t>(periods, 1);
    verify_stored();
    std::vector<SignedAttestation> heard = gate_.attestations().recent_attestations();
    const bool is_news = heard != gossip_ || gate_.convicted().size() != gossiped_convictions_;
    if (!is_news && now < gossip_again_at_) return std::nullopt;
    // After a restart of all members, only the stored confirmations show what one of them may have applied.
    CertificateTracker& certificates = gate_.certificates();
    const bool relays =
        certificates.provable() != 0 && gate_.guards(SigningGuards::kConfirmedSnapshots);
    if (relays) {
        certificates.take_confirmation(certificates.confirmation());
        certificates.request_stored_confirmation();
    }
    repeat_nanos_ = is_news || gate_.is_byzantine_mode()
                        ? kMinRepeatNanos
                        : std::min(2 * repeat_nanos_, kMaxRepeatNanos);
    gossip_again_at_ = now + repeat_nanos_;
    gossip_ = std::move(heard);
    gossiped_convictions_ = gate_.convicted().size();
    RaftFrame frame;
    frame.sent_at = now;
    frame.certified = gate_.certified();
    frame.statements = gossip_;
    frame.backing = gate_.sender().backing(0, {});
    for (const auto& [node, evidence] : gate_.convicted())
        frame.evidence.push_back(encode_evidence(evidence));
    if (frame.statements.empty() && frame.evidence.empty() && !relays) return std::nullopt;
    return encode_frame(frame);
}

}  // namespace aerolith
