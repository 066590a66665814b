#include "cluster/signing/quorum.h"

#include <algorithm>

namespace aerolith {

void AttestationQuorum::add(const SignedAttestation& statement) {
    const Attestation& added = statement.statement;
    const auto [place, is_new] = newest_.try_emplace(added.signer, statement);
    const Attestation& known = place->second.statement;
    if (!is_new && std::pair(known.term, known.index) < std::pair(added.term, added.index))
        place->second = statement;
}

const SignedAttestation* AttestationQuorum::of(RaftNode member, RaftTerm term) const {
    const auto found = newest_.find(member);
    return found != newest_.end() && found->second.statement.term == term ? &found->second
                                                                          : nullptr;
}

RaftIndex AttestationQuorum::covered(ReplicationMode mode, const RaftConfiguration& members,
                                     RaftTerm term, RaftNode self, RaftIndex own,
                                     const Agrees& agrees) const {
    std::vector<RaftIndex> indexes;
    for (const RaftMember& member : members) {
        if (member.role != RaftRole::kVoter) continue;
        if (member.id == self) {
            indexes.push_back(own);
            continue;
        }
        const SignedAttestation* statement = of(member.id, term);
        indexes.push_back(statement && agrees(statement->statement) ? statement->statement.index
                                                                    : 0);
    }
    const std::size_t quorum = quorum_of(mode, indexes.size());
    if (indexes.size() < quorum) return 0;
    std::ranges::nth_element(indexes, indexes.begin() + static_cast<std::ptrdiff_t>(quorum - 1),
                             std::greater<>());
    return indexes[quorum - 1];
}

std::vector<const SignedAttestation*> AttestationQuorum::covering(RaftTerm term, RaftIndex index,
                                                                  RaftNode except,
                                                                  const Agrees& agrees) const {
    std::vector<const SignedAttestation*> found;
    for (const auto& [member, statement] : newest_) {
        const Attestation& said = statement.statement;
        if (member != except && said.term == term && said.index >= index && agrees(said))
            found.push_back(&statement);
    }
    return found;
}

}  // namespace aerolith
