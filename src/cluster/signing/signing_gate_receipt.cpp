// Building receipts, which prove to outsiders that an entry is in the log.
#include "cluster/signing/signing_gate.h"

namespace aerolith {

std::optional<Receipt> SigningGate::receipt(RaftIndex index, const RaftEntry& entry) {
    const Digest* previous = chain_.head_at(index - 1);
    if (!signs() || !previous || !chain_.at(index) || index > certified()) return std::nullopt;
    const AttestationQuorum& said = is_byzantine_mode() ? certacks_ : acks_;
    const std::optional<SignedAttestation>& own = is_byzantine_mode() ? own_certack_ : own_ack_;
    if (!is_byzantine_mode() && leads_ && !has_said(durable_))
        prepared_.push_back(acknowledgement(durable_, self_));
    sign();
    std::vector<const SignedAttestation*> acks = said.covering(
        term_, index, self_, [this](const Attestation& each) { return agrees(each); });
    if (reach_of(own) >= index) acks.push_back(&*own);
    const Digest configuration = members_at(chain_.last_index());
    std::erase_if(acks, [&](const SignedAttestation* ack) {
        return !is_voter(members(), ack->statement.signer) ||
               ack->statement.configuration != configuration;
    });
    std::ranges::sort(acks, {}, [](const SignedAttestation* ack) { return ack->statement.index; });
    const std::size_t quorum = quorum_of(options_.replication.mode, count_voters(members()));
    // The acknowledgements must end at an entry of their own term.
    while (acks.size() > quorum && chain_.term_at(acks.front()->statement.index) != term_)
        acks.erase(acks.begin());
    if (acks.size() < quorum || chain_.term_at(acks.front()->statement.index) != term_)
        return std::nullopt;
    acks.resize(quorum);
    Receipt receipt{options_.cluster, group_, options_.replication, index, *chain_.at(index), {},
                    *previous};
    if (entry.data->size() <= Receipt::kMaxData) receipt.data = *entry.data;
    for (RaftIndex next = index + 1; next <= acks.back()->statement.index; ++next)
        receipt.links.push_back(*chain_.at(next));
    receipt.members = members();
    for (const SignedAttestation* ack : acks) {
        receipt.acknowledgements.push_back(*ack);
        const RaftNode signer = ack->statement.signer;
        receipt.certificates[signer] = options_.signatures->certificate_of(signer);
    }
    return receipt;
}

}  // namespace aerolith
