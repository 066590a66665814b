// Byzantine mode: elections, and the prefix that a new leader's log must contain.
#include "cluster/signing/signing_gate.h"

namespace aerolith {

void SigningGate::set_term(RaftTerm term, bool leads) {
    if (term != term_) {
        held_votes_.clear();
        held_results_.clear();
        released_.clear();
        shown_.clear();
        sent_.clear();
        prepared_.clear();
        certack_sent_ = 0;
    }
    if (leads && (!leads_ || term != term_)) base_ = certificate_;
    term_ = term;
    leads_ = leads;
}

Attestation SigningGate::vote_for(RaftNode candidate) const {
    Attestation said = statement_at(AttestationKind::kVote, chain_.last_index());
    said.candidate = candidate;
    said.certified_term = certificate_.term;
    said.certified_index = certificate_.index;
    said.certified_head = certificate_.head;
    return said;
}

/// Elections compare certificates, but the core compares log ends. The request is therefore rewritten to a log equal to
/// the local one, or to an empty log. If neither side has a certificate it is left alone, because the longest log has
/// everything committed before the mode change.
void SigningGate::rewrite_vote_request(const RaftMessage& message, RequestVote& request) const {
    const auto told = highest_.find(message.from);
    const bool is_high = told != highest_.end() && told->second >= certificate_.rank();
    if (is_high && told->second == CertificateRank()) return;
    request.last_index = is_high ? chain_.last_index() : 0;
    request.last_term = is_high ? chain_.term_at(chain_.last_index()) : 0;
}

/// The core would accept a simple majority, so votes are held back until they form a quorum. A vote with a higher
/// certificate than the candidate's does not count.
bool SigningGate::hold_vote(const RaftMessage& message) {
    const auto vote = votes_.find({message.term, message.from});
    if (vote == votes_.end() || vote->second.statement.candidate != self_) return refuse();
    const Attestation& said = vote->second.statement;
    if (guards(SigningGuards::kNewTerm) &&
        CertificateRank(said.certified_term, said.certified_index) > certificate_.rank())
        return refuse();
    held_votes_.insert_or_assign(message.from, message);
    std::size_t votes = is_voter(members(), self_);
    for (const auto& [voter, held] : held_votes_) votes += is_voter(members(), voter);
    if (votes < quorum_of(options_.replication.mode, count_voters(members()))) return false;
    for (auto& [voter, held] : std::exchange(held_votes_, {})) {
        if (voter != message.from) released_.push_back(std::move(held));
    }
    return true;
}

/// Includes this replica's own vote even if it is no longer a voter; the receivers decide which votes count.
NewTerm SigningGate::own_new_term() const {
    NewTerm own{term_, self_, {}, base_};
    for (auto vote = votes_.lower_bound({term_, 0});
         vote != votes_.end() && vote->first.first == term_; ++vote) {
        const Attestation& said = vote->second.statement;
        if (said.candidate == self_ &&
            CertificateRank(said.certified_term, said.certified_index) <= base_.rank())
            own.votes.push_back(vote->second);
    }
    return own;
}

/// Verifies the pending NewTerm once the local log reaches its base, using the configuration under which the leader was
/// elected.
void SigningGate::accept_new_term() {
    if (!new_term_ || new_term_->term != term_ || accepted_.term == term_) return;
    const auto start = starts_.find(term_);
    if (start == starts_.end() || start->second <= chain_.base_index()) return;
    const Certificate& base = new_term_->base;
    const Digest* head = chain_.head_at(base.index);
    if (base.term != 0 && !head) return;
    const AttestationVerifier judge{options_.replication.mode, context_, *options_.signatures};
    bool holds = is_elected(judge, *new_term_, configuration_at(start->second - 1));
    if (base.term != 0) {
        holds = holds && base.index < start->second && *head == base.head &&
                chain_.term_at(base.index) == base.term &&
                judge.certifies(base, AttestationKind::kAck, configuration_at(base.index));
    }
    if (holds) {
        accepted_ = {base.index, term_, base.head};
        if (base.rank() > certificate_.rank()) adopt(base);
    } else {
        ++refused_;
    }
    new_term_.reset();
}

/// Only entries of the current term are acknowledged, and only after the leader's NewTerm has been verified. A
/// certificate of the term also suffices, since its signers have verified the NewTerm.
bool SigningGate::may_acknowledge(RaftIndex index) const {
    if (chain_.term_at(index) != term_) return false;
    if (leads_ || !guards(SigningGuards::kNewTerm)) return true;
    if (certificate_.term == term_) return index >= certificate_.index;
    return accepted_.term == term_ && index >= accepted_.index;
}

bool SigningGate::may_replace(const RaftMessage& message, RaftIndex prev,
                              std::span<const RaftEntry> entries,
                              const std::vector<ChainLink>& links) {
    RaftIndex first = prev + 1;
    for (const ChainLink& link : links) {
        const ChainLink* own = chain_.at(first);
        if (!own) return true;
        if (own->head != link.head) break;
        ++first;
    }
    if (first == prev + 1 + links.size()) return true;
    if (guards(SigningGuards::kCertified) && first <= confirmed_) return false;
    // Within a term the log only grows.
    if (chain_.term_at(chain_.last_index()) == message.term) return false;
    if (first <= certificate_.index && guards(SigningGuards::kCertified) &&
        !has_higher_base(message, prev, entries, links))
        return false;
    if (chain_.term_at(first) == links[first - prev - 1].term) replace_from(message, first);
    return true;
}

/// The core identifies entries by index and term, which a Byzantine leader may have used twice. A dummy entry of
/// another term makes the core drop its own, and the real entry then replaces the dummy.
void SigningGate::replace_from(const RaftMessage& message, RaftIndex first) {
    AppendEntries other{first - 1, chain_.term_at(first - 1), 0, {}};
    other.entries.push_back(
        {message.term, RaftEntryKind::kBarrier, std::make_shared<const std::string>()});
    forerunners_.push_back(
        {message.group, message.from, message.to, message.term, std::move(other)});
}

std::vector<RaftMessage> SigningGate::take_truncation_messages() {
    is_replacing_ = !forerunners_.empty();
    return std::exchange(forerunners_, {});
}

/// Returns whether the local log matches the leader's at prev_index. If not, queues a rejection that sends the leader
/// back to the certified or confirmed index.
bool SigningGate::follows(const RaftMessage& message, const AppendEntries& append) {
    const Digest* own = chain_.head_at(append.prev_index);
    const auto told = previous_.find(append.prev_index);
    if (told == previous_.end() || !own || *own == told->second) return true;
    const RaftIndex back = append.prev_index > certified_ ? certified_ : confirmed_;
    if (append.prev_index > back) {
        AppendEntriesResult result;
        result.rejected = append.prev_index;
        result.last_index = back;
        replies_.push_back({message.group, self_, message.from, message.term, result});
    }
    return false;
}

void SigningGate::bound(RaftMessage& message) const {
    auto* result = std::get_if<AppendEntriesResult>(&message.body);
    if (is_byzantine_mode() && result && result->rejected == 0 && message.term == term_)
        result->last_index =
            std::min(result->last_index, std::max(matched_in_ == term_ ? matched_ : 0, confirmed_));
}

/// Certified entries may be replaced only by a message that includes all entries up to a higher certificate, so that
/// the log always matches one of the two.
bool SigningGate::has_higher_base(const RaftMessage& message, RaftIndex prev,
                                  std::span<const RaftEntry> entries,
                                  const std::vector<ChainLink>& links) {
    auto is_higher = [&](const Certificate& each) {
        return each.rank() > certificate_.rank() && each.index > prev &&
               each.index <= prev + links.size() &&
               links[each.index - prev - 1].head == each.head &&
               links[each.index - prev - 1].term == each.term;
    };
    auto members_at_end = [&](std::size_t count) {
        for (; count > 0; --count) {
            if (entries[count - 1].kind == RaftEntryKind::kConfiguration)
                return decode_configuration(*entries[count - 1].data).value();
        }
        return configuration_at(prev);
    };
    const AttestationVerifier judge{options_.replication.mode, context_, *options_.signatures};
    // A higher certificate by itself proves that the local one was superseded.
    const auto heard = heard_.find(message.from);
    if (heard != heard_.end() && heard->second.term <= message.term && is_higher(heard->second) &&
        judge.certifies(heard->second, AttestationKind::kAck,
                        members_at_end(heard->second.index - prev))) {
        adopt(Certificate(heard->second));
        return true;
    }
    if (!new_term_ || new_term_->term != message.term || new_term_->leader != message.from ||
        !is_higher(new_term_->base))
        return false;
    const Certificate& base = new_term_->base;
    const auto begin = std::ranges::find(links, message.term, &ChainLink::term);
    if (!is_elected(judge, *new_term_,
                    members_at_end(static_cast<std::size_t>(begin - links.begin()))) ||
        !judge.certifies(base, AttestationKind::kAck, members_at_end(base.index - prev)))
        return false;
    adopt(base);
    return true;
}

namespace {

/// Returns the configuration at the index that all attestations reach: `encoded` if the links contain a configuration
/// change, otherwise `at_beginning`.
std::optional<RaftConfiguration> members_of(const Certificate& proof, const std::string& encoded,
                                            const RaftConfiguration& at_beginning) {
    RaftIndex reached = UINT64_MAX;
    for (const SignedAttestation& each : proof.statements)
        reached = std::min(reached, each.statement.index);
    if (reached < proof.index || reached - proof.index > proof.links.size()) return std::nullopt;
    for (RaftIndex count = reached - proof.index; count > 0; --count) {
        const ChainLink& link = proof.links[count - 1];
        if (link.kind != RaftEntryKind::kConfiguration) continue;
        Result<RaftConfiguration> members = decode_configuration(encoded);
        if (!members.ok() || link.content != digest_of(encoded)) return std::nullopt;
        return std::move(members).value();
    }
    return at_beginning;
}

}  // namespace

/// A snapshot replaces all data, so it must be confirmed by a quorum and be ahead of the local certificate.
bool SigningGate::is_confirmed(const RaftMessage& message, const InstallSnapshot& install) const {
    const RaftSnapshot& snapshot = install.snapshot;
    const auto found = snapshots_.find(message.from);
    if (found == snapshots_.end()) return false;
    const auto& [proof, encoded] = found->second;
    const auto judges = members_of(proof, encoded, snapshot.configuration);
    if (proof.index != snapshot.index || snapshot.index <= certificate_.index ||
        snapshot.index <= std::min(confirmed_, chain_.last_index()) ||
        !snapshot.data->ends_with(bytes_of(proof.head)) || !judges)
        return false;
    const AttestationVerifier judge{options_.replication.mode, context_, *options_.signatures};
    if (!judge.certifies(proof, AttestationKind::kCertAck, *judges)) return false;
    // Require at least one honest signer among the voters known here, even if the group has since grown by one member
    // and tolerates one more fault.
    const std::size_t known = count_voters(members());
    return known == 0 ||
           judge.count_signers(proof, AttestationKind::kCertAck, members()) > known / 3;
}

}  // namespace aerolith
