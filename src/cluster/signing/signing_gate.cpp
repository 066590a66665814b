// Tracking the local log and its certified prefix.
#include "cluster/signing/signing_gate.h"
#include "common/assert.h"

namespace aerolith {

SigningGate::SigningGate(SigningOptions options, std::uint64_t group, RaftNode self)
    : options_(std::move(options)),
      group_(group),
      self_(self),
      context_(signing_context(options_.cluster, group, signed_name(options_.replication))),
      origin_(signing_context(options_.cluster, group, name_of(options_.replication.first))) {
    DEBUG_ASSERT(!signs() || options_.signatures);
}

ChainAnchor SigningGate::genesis(RaftIndex index) const {
    return {index, 0, HashChain::genesis(origin_, index)};
}

ChainAnchor SigningGate::anchor() const {
    const RaftIndex index = chain_.base_index();
    return {index, chain_.term_at(index), *chain_.head_at(index)};
}

void SigningGate::begin(const ChainAnchor& anchor, const RaftConfiguration& members,
                        RaftIndex members_index, std::span<const RaftEntry> entries,
                        const ChainAnchor& applied) {
    if (!signs()) return;
    chain_.reset(anchor.index, anchor.term, anchor.head);
    members_ = {{std::min(members_index, anchor.index), members}};
    starts_.clear();
    appended({anchor.index + 1, {entries.begin(), entries.end()}});
    durable_ = chain_.last_index();
    applied_ = applied;
    confirmed_ = applied.index;
    certified_ = std::max(applied.index, certificate_.index);
    own_ack_.reset();
    own_certack_.reset();
    accepted_ = {};
    released_.clear();
}

void SigningGate::appended(const RaftAppend& append) {
    if (!signs()) return;
    chain_.append(append.first, append.entries);
    judged_.clear();
    durable_ = std::min(durable_, append.first - 1);
    members_.erase(members_.lower_bound(append.first), members_.end());
    std::erase_if(starts_, [&](const auto& each) { return each.second >= append.first; });
    RaftIndex index = append.first;
    for (const RaftEntry& entry : append.entries) {
        if (chain_.term_at(index - 1) != entry.term) starts_[entry.term] = index;
        if (entry.kind == RaftEntryKind::kConfiguration)
            members_[index] = decode_configuration(*entry.data).value();
        ++index;
    }
    if (is_byzantine_mode() && !std::exchange(is_replacing_, false)) {
        accept_new_term();
        certify();
    }
}

void SigningGate::durable(RaftIndex index, RaftTerm term) {
    if (!signs() || chain_.term_at(index) != term) return;  // replaced meanwhile
    durable_ = std::max(durable_, index);
    certify();
}

const RaftConfiguration& SigningGate::members() const {
    return members_.rbegin()->second;
}

Digest SigningGate::members_at(RaftIndex index) const {
    auto behind = members_.upper_bound(index);
    if (behind != members_.begin()) --behind;
    return digest_of(encode_configuration(behind->second));
}

const Digest* SigningGate::known_head(RaftIndex index) const {
    if (index > judged_from_ && index <= judged_from_ + judged_.size())
        return &judged_[index - judged_from_ - 1].head;
    return chain_.head_at(index);
}

RaftTerm SigningGate::known_term(RaftIndex index) const {
    if (index > judged_from_ && index <= judged_from_ + judged_.size())
        return judged_[index - judged_from_ - 1].term;
    return chain_.term_at(index);
}

bool SigningGate::agrees(const Attestation& statement) const {
    const Digest* head = known_head(statement.index);
    return head && *head == statement.head;
}

/// Returns the index that this replica has acknowledged in the current term.
RaftIndex SigningGate::own_index() const {
    if (leads_) return durable_;
    return own_ack_ && own_ack_->statement.term == term_ ? own_ack_->statement.index : 0;
}

RaftIndex SigningGate::certified() const {
    if (!signs() || !guards(SigningGuards::kCertificates)) return UINT64_MAX;
    return is_byzantine_mode() && guards(SigningGuards::kSecondPhase) ? confirmed_ : certified_;
}

CertificateStatus SigningGate::certificate() const {
    const AttestationQuorum& said = is_byzantine_mode() ? certacks_ : acks_;
    const RaftIndex own = is_byzantine_mode() ? reach_of(own_certack_) : own_index();
    CertificateStatus status;
    status.index = is_byzantine_mode() ? confirmed_ : certified_;
    status.refused = refused_;
    if (const Digest* head = chain_.head_at(status.index)) status.head = *head;
    status.term = chain_.term_at(status.index);
    if (own >= status.index) status.signers.push_back(self_);
    for (const SignedAttestation* each : said.covering(
             term_, status.index, 0, [this](const Attestation& one) { return agrees(one); }))
        status.signers.push_back(each->statement.signer);
    std::ranges::sort(status.signers);
    return status;
}

/// As in Raft, entries of earlier terms are certified only together with one of the current term.
void SigningGate::certify() {
    if (is_byzantine_mode()) return certify_in_two_phases();
    RaftIndex covered =
        acks_.covered(options_.replication.mode, members(), term_, self_, own_index(),
                      [this](const Attestation& ack) { return agrees(ack); });
    // Stop before a configuration entry that is not appended yet, because it changes the quorum.
    const auto changes =
        std::ranges::find(judged_, RaftEntryKind::kConfiguration, &ChainLink::kind);
    if (changes != judged_.end())
        covered =
            std::min(covered, judged_from_ + static_cast<RaftIndex>(changes - judged_.begin()));
    if (covered > certified_ && known_term(covered) == term_) certified_ = covered;
}

}  // namespace aerolith
