// Verification of incoming messages and attestations.
#include "cluster/signing/signing_gate.h"

namespace aerolith {

namespace {
constexpr std::size_t kRemembered = 4096;  // attestations
constexpr std::size_t kSegments = 1024;
constexpr std::size_t kVotes = 256;
/// No honest group advances by this many terms while a member is away.
constexpr RaftTerm kTermsAhead = 1u << 20;
/// Returns the key under which an honest signer makes only one attestation: a term's vote, or the log up to an index.
std::tuple<RaftNode, AttestationKind, RaftTerm, RaftIndex> matter_of(const Attestation& said) {
    const bool is_vote = said.kind == AttestationKind::kVote;
    return {said.signer, said.kind, said.term, is_vote ? 0 : said.index};
}

}  // namespace

void SigningGate::take(const std::vector<SignedAttestation>& statements) {
    for (const SignedAttestation& each : statements) {
        const Attestation& said = each.statement;
        if (said.signer == self_ || convicted_.contains(said.signer)) continue;
        const auto known = said_.find(matter_of(said));
        if (known != said_.end() && known->second.statement == said) continue;
        if (guards(SigningGuards::kSignatures) &&
            !has_valid_signature(context_, *options_.signatures, each)) {
            ++refused_;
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
                              [this](const auto& vote) { return vote.first.first < term_; });
                while (votes_.size() > kVotes) votes_.erase(std::prev(votes_.end()));
                break;
            case AttestationKind::kCertAck:
                certacks_.add(each);
                break;
            case AttestationKind::kCommitted:
                break;  // it counts only within evidence
        }
    }
    certify();
}

void SigningGate::accuse(Evidence evidence) {
    if (!convicted_.contains(evidence.accused()) &&
        convicts(context_, *options_.signatures, evidence))
        convict(std::move(evidence));
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): try_emplace moves it
void SigningGate::convict(Evidence evidence) {
    if (!guards(SigningGuards::kEvidence)) return;
    const RaftNode accused = evidence.accused();
    convicted_.try_emplace(accused, std::move(evidence));
}

/// Records the attestation and compares it with earlier ones of the same signer.
void SigningGate::note(const SignedAttestation& statement) {
    const Attestation& said = statement.statement;
    const auto [place, is_new] = said_.try_emplace(matter_of(said), statement);
    auto hold_against = [&](const SignedAttestation& other) {
        Evidence evidence{statement, other, {}, {}};
        if (said.kind == AttestationKind::kVote &&
            other.statement.kind == AttestationKind::kCertAck)
            std::swap(evidence.first, evidence.second);
        if (contradiction(context_, evidence)) convict(std::move(evidence));
    };
    if (!is_new) hold_against(place->second);
    if (said.kind == AttestationKind::kAck) {
        for (auto each = segments_.lower_bound({said.term, said.index, 0});
             each != segments_.end() && each->second.statement.index == said.index; ++each)
            hold_against(each->second);
    }
    if (is_byzantine_mode()) compare_with_votes(said, hold_against);
    if (said_.size() > kRemembered) {
        std::erase_if(said_, [this](const auto& each) {
            return std::get<2>(each.first) < term_ || std::get<2>(each.first) > term_ + kVotes ||
                   (std::get<1>(each.first) != AttestationKind::kVote &&
                    std::get<3>(each.first) + kRemembered / 16 < chain_.last_index());
        });
    }
}

/// Compares a signer's confirmations with its votes.
void SigningGate::compare_with_votes(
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

void SigningGate::take_segment(const SignedAttestation& segment) {
    const Attestation& said = segment.statement;
    const auto place = segments_.try_emplace({said.term, said.index, said.signer}, segment).first;
    compare_with_chain(segment);
    // Never evict the new segment: a lagging member needs it now, even if it is the oldest.
    while (segments_.size() > kSegments)
        segments_.erase(place == segments_.begin() ? std::next(place) : segments_.begin());
}

void SigningGate::compare_with_chain(const SignedAttestation& segment) {
    const Attestation& said = segment.statement;
    const Digest* head = chain_.head_at(said.index);
    if (!head || *head == said.head) return;
    for (auto other = segments_.lower_bound({said.term, said.index + 1, 0});
         other != segments_.end(); ++other) {
        const Attestation& longer = other->second.statement;
        if (longer.term != said.term) return;
        if (longer.signer != said.signer || !agrees(longer)) continue;
        Evidence evidence{segment, other->second, *head, {}};
        for (RaftIndex index = said.index + 1; index <= longer.index; ++index)
            evidence.links.push_back(*chain_.at(index));
        if (contradiction(context_, evidence)) convict(std::move(evidence));
        return;
    }
}

std::optional<Evidence> SigningGate::signed_range(RaftTerm term, RaftIndex first,
                                                  RaftIndex last) const {
    if (!chain_.at(first)) return std::nullopt;
    for (auto each = segments_.lower_bound({term, last, 0}); each != segments_.end(); ++each) {
        const Attestation& said = each->second.statement;
        if (said.term != term || said.index - first >= Evidence::kMaxLinks) break;
        if (!chain_.at(said.index) || !agrees(said)) continue;
        Evidence evidence{each->second, each->second, *chain_.head_at(first - 1), {}};
        for (RaftIndex index = first; index <= said.index; ++index)
            evidence.links.push_back(*chain_.at(index));
        return evidence;
    }
    return std::nullopt;
}

bool SigningGate::admit(RaftMessage& message) {
    if (!signs() || message.term < term_) return true;  // the core rejects old terms
    if (message.term > term_ + kTermsAhead) return refuse();
    const bool of_leader = std::holds_alternative<AppendEntries>(message.body) ||
                           std::holds_alternative<InstallSnapshot>(message.body);
    if (of_leader && leads_ && message.term == term_) return refuse();  // two leaders in one term
    if (auto* append = std::get_if<AppendEntries>(&message.body))
        return admit_entries(message, *append);
    if (auto* result = std::get_if<AppendEntriesResult>(&message.body)) {
        if (is_byzantine_mode() && message.term == term_) return hold_result(message, *result);
        return admit_acknowledgement(message, *result);
    }
    if (auto* request = std::get_if<RequestVote>(&message.body)) {
        if (is_byzantine_mode()) rewrite_vote_request(message, *request);
        return true;
    }
    if (const auto* install = std::get_if<InstallSnapshot>(&message.body))
        return admit_snapshot(message, *install);
    if (std::holds_alternative<RequestVoteResult>(message.body)) return admit_vote(message);
    return true;
}

bool SigningGate::admit_entries(RaftMessage& message, AppendEntries& append) {
    if (is_byzantine_mode()) {
        if (!follows(message, append)) return refuse();
        if (matched_in_ != message.term) matched_ = 0;
        matched_in_ = message.term;
        leader_ = message.from;
    }
    // Verify attestations in the message's term, which the core has not reached yet.
    const RaftTerm before = std::exchange(term_, message.term);
    const bool led = std::exchange(leads_, false);
    RaftIndex prev = append.prev_index;
    std::span<const RaftEntry> entries(append.entries);
    if (prev < chain_.base_index()) {  // earlier entries are certified
        const auto skipped = std::min<RaftIndex>(chain_.base_index() - prev, entries.size());
        entries = entries.subspan(skipped);
        prev += skipped;
    }
    const bool fits = prev == append.prev_index ? chain_.term_at(prev) == append.prev_term
                                                : prev == chain_.base_index();
    // The leader's log conflicts with a certified local entry.
    const bool differs = guards(SigningGuards::kCertified) && !fits && chain_.head_at(prev) &&
                         prev <= (is_byzantine_mode() ? confirmed_ : certified_);
    bool backed = !differs;
    if (fits && !entries.empty()) {
        const RaftIndex last = prev + entries.size();
        std::vector<ChainLink> links = chain_.links(prev, *chain_.head_at(prev), entries);
        const SignedAttestation* said = segment(message.term, last, message.from);
        backed = (said && said->statement.head == links.back().head) ||
                 !guards(SigningGuards::kSegments);
        backed = backed && (is_byzantine_mode() ? may_replace(message, prev, entries, links)
                                                : keeps_certified(prev + 1, links));
        if (backed && !is_byzantine_mode()) {
            judged_from_ = prev;
            judged_ = std::move(links);
            certify();
        }
    } else if (!is_byzantine_mode()) {
        certify();
    }
    append.commit = std::min(append.commit, certified());
    judged_.clear();
    term_ = before;
    leads_ = led;
    if (backed && fits && (!entries.empty() || previous_.contains(append.prev_index)))
        matched_ = std::max(matched_, append.prev_index + append.entries.size());
    return backed || refuse();
}

bool SigningGate::keeps_certified(RaftIndex first, const std::vector<ChainLink>& links) const {
    if (!guards(SigningGuards::kCertified)) return true;
    for (std::size_t i = 0; i < links.size(); ++i) {
        if (first + i == applied_.index && links[i].head != applied_.head) return false;
        const ChainLink* own = chain_.at(first + i);
        if (!own) continue;
        if (own->head == links[i].head) continue;
        return first + i > certified_ && own->term != links[i].term;
    }
    return true;
}

bool SigningGate::admit_acknowledgement(const RaftMessage& message,
                                        const AppendEntriesResult& result) {
    if (result.rejected != 0 || message.term > term_) return true;
    if (result.last_index < chain_.base_index()) return true;  // cannot advance the commit index
    const SignedAttestation* ack = acks_.of(message.from, message.term);
    return (ack && ack->statement.index >= result.last_index && agrees(ack->statement)) || refuse();
}

bool SigningGate::admit_snapshot(const RaftMessage& message, const InstallSnapshot& install) {
    const SignedAttestation* said = segment(message.term, install.snapshot.index, message.from);
    if (is_byzantine_mode() && guards(SigningGuards::kCertificates) &&
        !is_confirmed(message, install))
        return refuse();
    return (said && install.snapshot.data->ends_with(bytes_of(said->statement.head))) || refuse();
}

bool SigningGate::admit_vote(const RaftMessage& message) {
    const auto& result = std::get<RequestVoteResult>(message.body);
    if (!result.granted || result.pre_vote) return true;
    if (is_byzantine_mode()) return message.term == term_ && hold_vote(message);
    const auto vote = votes_.find({message.term, message.from});
    return (vote != votes_.end() && vote->second.statement.candidate == self_) || refuse();
}

}  // namespace aerolith
