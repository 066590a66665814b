#include "cluster/signing/attestation_store.h"

#include <set>

namespace aerolith {
namespace {
constexpr std::size_t kRemembered = 4096;  // attestations
constexpr std::size_t kSegments = 1024;
constexpr std::size_t kVotes = 256;
constexpr std::size_t kLeadersRemembered = 8;

/// Returns the key under which an honest signer makes only one attestation: a term's vote, or the log up to an index.
std::tuple<RaftNode, AttestationKind, RaftTerm, RaftIndex> matter_of(const Attestation& said) {
    const bool is_vote = said.kind == AttestationKind::kVote;
    return {said.signer, said.kind, said.term, is_vote ? 0 : said.index};
}
}  // namespace

void AttestationStore::add_received(const std::vector<SignedAttestation>& statements) {
    for (const SignedAttestation& each : statements) {
        const Attestation& said = each.statement;
        if (said.signer == member_.self || convicted_.contains(said.signer)) continue;
        const auto known = said_.find(matter_of(said));
        if (known != said_.end() && known->second.statement == said) continue;
        if (member_.guards(SigningGuards::kSignatures) &&
            !has_valid_signature(member_.context, *member_.options.signatures, each)) {
            ++member_.refused;
            continue;
        }
        note(each);
        switch (said.kind) {
            case AttestationKind::kSegment:
                take_segment(each);
                break;
            case AttestationKind::kAck:
                acks_.add(each);
                break;
            case AttestationKind::kVote:
                votes_.try_emplace({said.term, said.signer}, each);
                std::erase_if(votes_,
                              [this](const auto& vote) { return vote.first.first < member_.term; });
                while (votes_.size() > kVotes) votes_.erase(std::prev(votes_.end()));
                break;
            case AttestationKind::kCertAck:
                certacks_.add(each);
                break;
            case AttestationKind::kComplaint:
                break;  // it counts only within a TermReport
            case AttestationKind::kInvalidEntry:
            case AttestationKind::kUnsignedCommit:
            case AttestationKind::kConflictingLocks:
                add_accusation(each);
                break;
        }
    }
}

void AttestationStore::add_own(std::vector<SignedAttestation> statements) {
    for (SignedAttestation& each : statements) {
        const Attestation& said = each.statement;
        switch (said.kind) {
            case AttestationKind::kSegment:
                take_segment(each);
                break;
            case AttestationKind::kAck:
                own_ack_ = std::move(each);
                break;
            case AttestationKind::kCertAck:
                own_certack_ = std::move(each);
                break;
            default:
                votes_.insert_or_assign({said.term, member_.self}, std::move(each));
        }
    }
}

void AttestationStore::accuse_entry(RaftIndex index, AttestationKind offence) {
    const ChainLink* link = log_.chain().at(index);
    if (!member_.is_byzantine_mode() || !link) return;
    const Attestation own{offence, member_.self, link->term, index, link->head};
    if (std::optional<Evidence> evidence = signed_range(link->term, index, index)) {
        if (evidence->accused() == member_.self || convicted_.contains(evidence->accused())) return;
        evidence->members = log_.configuration_at(evidence->second.statement.index);
        accusations_.open_case(own, std::move(*evidence));
    }
    add_accusation(sign_attestations(member_.context, *member_.options.signatures, {own}).front());
}

void AttestationStore::add_accusation(const SignedAttestation& accusation) {
    accusations_.add(accusation);
    if (std::optional<Evidence> proven = accusations_.take_proven(member_.context))
        accuse(std::move(*proven));
}

bool AttestationStore::verifies(const Evidence& evidence) const {
    return is_valid_evidence(member_.options.cluster, *member_.options.signatures, evidence);
}

void AttestationStore::accuse(Evidence evidence) {
    if (!convicted_.contains(evidence.accused()) && verifies(evidence))
        convict(std::move(evidence));
}

void AttestationStore::convict(Evidence evidence) {
    if (!member_.guards(SigningGuards::kEvidence)) return;
    evidence.certificates.clear();
    for (const RaftNode node : evidence.signers())
        evidence.certificates[node] = member_.options.signatures->certificate_of(node);
    const RaftNode accused = evidence.accused();
    convicted_.try_emplace(accused, std::move(evidence));
}

Evidence AttestationStore::evidence_of(const SignedAttestation& first,
                                       const SignedAttestation& second) const {
    Evidence evidence{first, second, {}, {}};
    evidence.group = member_.group;
    evidence.replication = signed_name(member_.options.replication);
    return evidence;
}

const SignedAttestation* AttestationStore::segment(RaftTerm term, RaftIndex index,
                                                   RaftNode leader) const {
    const auto found = segments_.find({term, index, leader});
    return found == segments_.end() ? nullptr : &found->second;
}

RaftIndex AttestationStore::reach_of(const std::optional<SignedAttestation>& own) const {
    return own && own->statement.term == member_.term ? own->statement.index : 0;
}

bool AttestationStore::has_said(RaftIndex index) const {
    return own_ack_ && own_ack_->statement.term == member_.term &&
           own_ack_->statement.index >= index;
}

std::optional<Evidence> AttestationStore::signed_range(RaftTerm term, RaftIndex first,
                                                       RaftIndex last) const {
    if (!log_.chain().at(first)) return std::nullopt;
    for (auto each = segments_.lower_bound({term, last, 0}); each != segments_.end(); ++each) {
        const Attestation& said = each->second.statement;
        if (said.term != term || said.index - first >= Evidence::kMaxLinks) break;
        if (!log_.chain().at(said.index) || !log_.agrees(said) ||
            said.configuration != log_.members_at(said.index))
            continue;
        Evidence evidence = evidence_of(each->second, each->second);
        evidence.implied = *log_.chain().head_at(first - 1);
        for (RaftIndex index = first; index <= said.index; ++index)
            evidence.links.push_back(*log_.chain().at(index));
        return evidence;
    }
    return std::nullopt;
}

/// Includes the newest segment of each recent leader, because equivocation may come to light only in a later term.
std::vector<SignedAttestation> AttestationStore::recent_attestations() const {
    std::vector<SignedAttestation> heard = accusations_.signed_by(member_.self);
    std::set<std::pair<RaftTerm, RaftNode>> leaders;
    for (auto each = segments_.rbegin();
         each != segments_.rend() && leaders.size() < kLeadersRemembered; ++each) {
        const Attestation& said = each->second.statement;
        if (said.term <= member_.term && leaders.emplace(said.term, said.signer).second &&
            said.signer != member_.self)
            heard.push_back(each->second);
    }
    for (auto vote = votes_.lower_bound({member_.term, 0}); vote != votes_.end(); ++vote)
        heard.push_back(vote->second);
    if (own_ack_ && own_ack_->statement.term == member_.term) heard.push_back(*own_ack_);
    if (reach_of(own_certack_) != 0) heard.push_back(*own_certack_);
    return heard;
}

void AttestationStore::take_segment(const SignedAttestation& segment) {
    const Attestation& said = segment.statement;
    const auto place = segments_.try_emplace({said.term, said.index, said.signer}, segment).first;
    compare_with_chain(segment);
    if (segments_.size() <= kSegments + kSegments / 4) return;
    // Each signer gets an equal share, so that a faulty member cannot displace the leader's segments.
    std::map<RaftNode, std::size_t> counts;
    for (const auto& [key, each] : segments_) ++counts[each.statement.signer];
    const std::size_t share = std::max<std::size_t>(kSegments / counts.size(), 1);
    std::erase_if(segments_, [&](const auto& each) {
        // Never evict the new segment: a lagging member needs it now, even if it is the oldest.
        return &each != &*place && counts[each.second.statement.signer]-- > share;
    });
}

void AttestationStore::compare_with_chain(const SignedAttestation& segment) {
    const Attestation& said = segment.statement;
    const Digest* head = log_.chain().head_at(said.index);
    if (!head || *head == said.head) return;
    for (auto other = segments_.lower_bound({said.term, said.index + 1, 0});
         other != segments_.end(); ++other) {
        const Attestation& longer = other->second.statement;
        if (longer.term != said.term || longer.index - said.index > Evidence::kMaxLinks) return;
        if (longer.signer != said.signer || !log_.agrees(longer)) continue;
        Evidence evidence = evidence_of(segment, other->second);
        evidence.implied = *head;
        for (RaftIndex index = said.index + 1; index <= longer.index; ++index)
            evidence.links.push_back(*log_.chain().at(index));
        if (contradiction(member_.context, evidence)) convict(std::move(evidence));
        return;
    }
}

/// Records the attestation and compares it with earlier ones of the same signer.
void AttestationStore::note(const SignedAttestation& statement) {
    const Attestation& said = statement.statement;
    const auto [place, is_new] = said_.try_emplace(matter_of(said), statement);
    auto hold_against = [&](const SignedAttestation& other) {
        Evidence evidence = evidence_of(statement, other);
        if (said.kind == AttestationKind::kVote &&
            other.statement.kind == AttestationKind::kCertAck)
            std::swap(evidence.first, evidence.second);
        if (contradiction(member_.context, evidence)) convict(std::move(evidence));
    };
    if (!is_new) hold_against(place->second);
    if (said.kind == AttestationKind::kAck) {
        for (auto each = segments_.lower_bound({said.term, said.index, 0});
             each != segments_.end() && each->second.statement.index == said.index; ++each)
            hold_against(each->second);
    }
    if (member_.is_byzantine_mode()) compare_with_votes(said, hold_against);
    // A large group keeps more than kRemembered, and must not scan them for each attestation.
    if (is_new && said_.size() % kRemembered == 0) {
        std::map<RaftNode, std::size_t> kept;  // by signer
        std::erase_if(said_, [&](const auto& each) {
            return std::get<2>(each.first) < member_.term ||
                   std::get<2>(each.first) > member_.term + kVotes ||
                   (std::get<1>(each.first) != AttestationKind::kVote &&
                    std::get<3>(each.first) + kRemembered / 16 < log_.chain().last_index()) ||
                   ++kept[std::get<0>(each.first)] > kRemembered;
        });
    }
}

/// Compares a signer's confirmations with its votes.
void AttestationStore::compare_with_votes(
    const Attestation& said,
    const std::function<void(const SignedAttestation&)>& hold_against) const {
    if (said.kind != AttestationKind::kVote && said.kind != AttestationKind::kCertAck) return;
    const AttestationKind other =
        said.kind == AttestationKind::kVote ? AttestationKind::kCertAck : AttestationKind::kVote;
    for (auto each = said_.lower_bound({said.signer, other, 0, 0});
         each != said_.end() && std::get<0>(each->first) == said.signer &&
         std::get<1>(each->first) == other;
         ++each)
        hold_against(each->second);
}

}  // namespace aerolith
