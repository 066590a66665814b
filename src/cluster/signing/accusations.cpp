#include "cluster/signing/accusations.h"

#include "cluster/raft/raft_configuration.h"

namespace aerolith {

void Accusations::add(const SignedAttestation& accusation) {
    const Attestation& said = accusation.statement;
    // A value in any other field would invalidate the evidence.
    if (said != Attestation{said.kind, said.signer, said.term, said.index, said.head}) return;
    auto& known = by_signer_[said.signer];
    known.try_emplace(charge_of(said), accusation);
    if (known.size() > kMaxEntries) known.erase(known.begin());
}

void Accusations::open_case(const Attestation& own, Evidence evidence) {
    cases_.insert_or_assign(charge_of(own), std::move(evidence));
    if (cases_.size() > kMaxEntries) cases_.erase(cases_.begin());
}

std::optional<Evidence> Accusations::take_proven(const Digest& context) {
    for (auto each = cases_.begin(); each != cases_.end(); ++each) {
        auto& [charge, evidence] = *each;
        evidence.witnesses.clear();
        for (const auto& [signer, known] : by_signer_) {
            const auto found = known.find(charge);
            if (found != known.end() && signer != evidence.accused() &&
                is_voter(evidence.members, signer))
                evidence.witnesses.push_back(found->second);
        }
        if (contradiction(context, evidence)) return std::move(cases_.extract(each).mapped());
    }
    return std::nullopt;
}

std::vector<SignedAttestation> Accusations::signed_by(RaftNode node) const {
    std::vector<SignedAttestation> accusations;
    if (const auto found = by_signer_.find(node); found != by_signer_.end())
        for (const auto& [charge, accusation] : found->second) accusations.push_back(accusation);
    return accusations;
}

}  // namespace aerolith
