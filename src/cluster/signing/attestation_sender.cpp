#include "cluster/signing/attestation_sender.h"

namespace aerolith {

/// A message of an earlier term gets no attestation, because the log that it refers to may have been replaced.
void AttestationSender::prepare(const RaftMessage& message) {
    if (!member_.signs() || message.term != member_.term) return;
    auto want = [this](const Attestation& statement) {
        if (std::ranges::find(prepared_, statement) == prepared_.end())
            prepared_.push_back(statement);
    };
    auto want_segment = [&](RaftIndex index) {
        if (!log_.chain().head_at(index) ||
            attestations_.segment(member_.term, index, member_.self))
            return;
        Attestation segment = statement_at(AttestationKind::kSegment, index);
        if (member_.is_byzantine_mode()) segment.configuration = log_.members_at(index);
        want(segment);
    };
    if (const auto* append = std::get_if<AppendEntries>(&message.body)) {
        if (!append->entries.empty()) want_segment(append->prev_index + append->entries.size());
        const RaftIndex commit = std::min(append->commit, certificates_.certified_index());
        // An acknowledgement that ends at an entry of an earlier term cannot form a certificate.
        const bool backed =
            attestations_.has_said(commit) &&
            log_.known_term(attestations_.own_ack()->statement.index) == member_.term;
        if (!member_.is_byzantine_mode() && announced_[message.to] < commit && !backed &&
            log_.durable_index() >= commit)
            want(acknowledgement(log_.durable_index(), member_.self));
    } else if (const auto* install = std::get_if<InstallSnapshot>(&message.body)) {
        want_segment(install->snapshot.index);
    } else if (const auto* result = std::get_if<AppendEntriesResult>(&message.body)) {
        const RaftIndex index = result->last_index;
        if (!member_.is_byzantine_mode() && result->rejected == 0 &&
            !attestations_.has_said(index) && log_.chain().head_at(index) &&
            index <= log_.durable_index())
            want(acknowledgement(index, message.to));
    } else if (const auto* vote = std::get_if<RequestVoteResult>(&message.body)) {
        if (!vote->granted || vote->pre_vote ||
            attestations_.votes().contains({member_.term, member_.self}))
            return;
        want(vote_for(message.to));
    } else if (const auto* request = std::get_if<RequestVote>(&message.body)) {
        if (member_.is_byzantine_mode() && !request->pre_vote &&
            !attestations_.votes().contains({member_.term, member_.self}))
            want(vote_for(member_.self));
    }
}

void AttestationSender::prepare_own() {
    if (!member_.is_byzantine_mode()) return;
    if (const RaftIndex index = acknowledgeable())
        prepared_.push_back(
            acknowledgement(index, member_.leads ? member_.self : appends_.leader()));
    if (wants_confirmation()) {
        Attestation said =
            statement_at(AttestationKind::kCertAck, certificates_.certificate().index);
        said.configuration = log_.members_at(certificates_.certificate().index);
        prepared_.push_back(said);
    }
    if (member_.leads && !attestations_.votes().contains({member_.term, member_.self}))
        prepared_.push_back(vote_for(member_.self));
}

/// A leader needs its own signed vote for the first messages of its term.
bool AttestationSender::wants_own() const {
    if (!member_.is_byzantine_mode()) return false;
    return acknowledgeable() != 0 || wants_confirmation() ||
           (member_.leads && !attestations_.votes().contains({member_.term, member_.self}));
}

void AttestationSender::prepare_for_receipt() {
    if (!member_.is_byzantine_mode() && member_.leads &&
        !attestations_.has_said(log_.durable_index()))
        prepared_.push_back(acknowledgement(log_.durable_index(), member_.self));
}

void AttestationSender::accompany(const RaftMessage& message,
                                  std::vector<SignedAttestation>& statements) const {
    if (!member_.signs() || message.term != member_.term) return;
    auto add = [&statements](const SignedAttestation& statement) {
        if (std::ranges::find(statements, statement) == statements.end())
            statements.push_back(statement);
    };
    auto add_segment = [&](RaftIndex index) {
        if (const SignedAttestation* said =
                attestations_.segment(member_.term, index, member_.self))
            add(*said);
    };
    if (const auto* append = std::get_if<AppendEntries>(&message.body)) {
        if (!append->entries.empty()) add_segment(append->prev_index + append->entries.size());
        const auto told = announced_.find(message.to);
        const RaftIndex commit = std::min(append->commit, certificates_.certified());
        if (commit > (told == announced_.end() ? 0 : told->second))
            add_certificate(commit, message.to, add);
    } else if (const auto* install = std::get_if<InstallSnapshot>(&message.body)) {
        add_segment(install->snapshot.index);
    } else if (const auto* result = std::get_if<AppendEntriesResult>(&message.body)) {
        if (member_.is_byzantine_mode()) {
            if (attestations_.reach_of(attestations_.own_ack()) != 0) add(*attestations_.own_ack());
            if (attestations_.reach_of(attestations_.own_certack()) != 0)
                add(*attestations_.own_certack());
        } else if (result->rejected == 0 && attestations_.has_said(result->last_index)) {
            add(*attestations_.own_ack());
        }
    } else if (const auto* vote = std::get_if<RequestVoteResult>(&message.body)) {
        const auto own = attestations_.votes().find({member_.term, member_.self});
        if (vote->granted && !vote->pre_vote && own != attestations_.votes().end())
            add(own->second);
    } else if (const auto* request = std::get_if<RequestVote>(&message.body)) {
        // The voters relay it, so that all members know how often this one stands for election.
        const auto own = attestations_.votes().find({member_.term, member_.self});
        if (member_.is_byzantine_mode() && member_.guards(SigningGuards::kTerms) &&
            !request->pre_vote && own != attestations_.votes().end())
            add(own->second);
    }
}

std::string AttestationSender::backing(RaftNode to, std::span<const RaftMessage> messages) {
    if (!member_.is_byzantine_mode()) return {};
    Backing backing;
    backing.highest = certificates_.certificate().rank();
    bool is_quiet = true;  // only heartbeats, so resending is cheap
    for (const RaftMessage& message : messages) {
        if (const auto* install = std::get_if<InstallSnapshot>(&message.body)) {
            backing.snapshot = certificates_.proof_of(install->snapshot.index);
            backing.snapshot_members =
                encode_configuration(log_.configuration_at(certificates_.confirmation().index));
        }
        const auto* append = std::get_if<AppendEntries>(&message.body);
        const Digest* head = append ? log_.chain().head_at(append->prev_index) : nullptr;
        if (head && message.term == member_.term)
            backing.previous.emplace_back(append->prev_index, *head);
        is_quiet = is_quiet && append && append->entries.empty();
    }
    const bool is_new = member_.leads && to != 0 && !attestations_.acks().of(to, member_.term);
    if (is_new) backing.new_term = elections_.own_new_term();
    CertificateRank& sent = sent_[to];
    const SignedAttestation* confirmed = attestations_.certacks().of(to, member_.term);
    const bool has_it =
        confirmed && confirmed->statement.index >= certificates_.certificate().index;
    const bool is_due = sent < certificates_.certificate().rank() || is_quiet || is_new || to == 0;
    if (certificates_.certificate().term != 0 && !has_it && is_due && (member_.leads || to == 0)) {
        backing.certificates.push_back(certificates_.certificate());
        sent = certificates_.certificate().rank();
    }
    if (to == 0 && certificates_.provable() != 0 &&
        member_.guards(SigningGuards::kConfirmedSnapshots))
        backing.confirmation = certificates_.confirmation();
    return encode_backing(backing);
}

bool AttestationSender::has_news_for(RaftNode member) const {
    if (!member_.is_byzantine_mode()) return false;
    if (!member_.leads)
        return member == appends_.leader() &&
               attestations_.reach_of(attestations_.own_certack()) > certack_sent_;
    const auto sent = sent_.find(member);
    return certificates_.certificate().term == member_.term &&
           (sent == sent_.end() || sent->second < certificates_.certificate().rank());
}

void AttestationSender::add_confirmation(std::vector<SignedAttestation>& statements) {
    if (attestations_.reach_of(attestations_.own_certack()) == 0) return;
    statements.push_back(*attestations_.own_certack());
    certack_sent_ = attestations_.own_certack()->statement.index;
}

bool AttestationSender::may_send(const RaftMessage& message) const {
    const auto* install = std::get_if<InstallSnapshot>(&message.body);
    if (!member_.is_byzantine_mode() || !install || message.term != member_.term) return true;
    return certificates_.proof_of(install->snapshot.index).has_value();
}

Attestation AttestationSender::statement_at(AttestationKind kind, RaftIndex index) const {
    return {kind, member_.self, member_.term, index, *log_.chain().head_at(index)};
}

Attestation AttestationSender::acknowledgement(RaftIndex index, RaftNode leader) const {
    Attestation ack = statement_at(AttestationKind::kAck, index);
    ack.configuration = log_.members_at(index);
    const SignedAttestation* said = attestations_.segment(member_.term, index, leader);
    if (said && said->statement.head == ack.head)
        ack.about = attestation_hash(member_.context, said->statement);
    return ack;
}

Attestation AttestationSender::vote_for(RaftNode candidate) const {
    Attestation said = statement_at(AttestationKind::kVote, log_.chain().last_index());
    said.candidate = candidate;
    said.certified_term = certificates_.certificate().term;
    said.certified_index = certificates_.certificate().index;
    said.certified_head = certificates_.certificate().head;
    return said;
}

/// Returns the index that this replica should acknowledge now, or 0. Only entries of the current term are acknowledged;
/// they cover the earlier ones.
RaftIndex AttestationSender::acknowledgeable() const {
    return attestations_.reach_of(attestations_.own_ack()) < log_.durable_index() &&
                   elections_.may_acknowledge(log_.durable_index())
               ? log_.durable_index()
               : 0;
}

bool AttestationSender::wants_confirmation() const {
    return certificates_.is_durable() && certificates_.certificate().term == member_.term &&
           certificates_.certificate().term != 0 &&
           attestations_.reach_of(attestations_.own_certack()) <
               certificates_.certificate().index &&
           log_.chain().head_at(certificates_.certificate().index);
}

/// Adds just enough attestations to form a quorum together with the receiver's own.
void AttestationSender::add_certificate(
    RaftIndex index, RaftNode to, const std::function<void(const SignedAttestation&)>& add) const {
    const AttestationQuorum& all =
        member_.is_byzantine_mode() ? attestations_.certacks() : attestations_.acks();
    const std::optional<SignedAttestation>& own =
        member_.is_byzantine_mode() ? attestations_.own_certack() : attestations_.own_ack();
    const RaftConfiguration& signers =
        member_.is_byzantine_mode() ? log_.configuration_at(index) : log_.members();
    const SignedAttestation* receivers = all.of(to, member_.term);
    const bool receiver_has =
        is_voter(signers, to) && receivers && receivers->statement.index >= index;
    std::size_t missing =
        quorum_of(member_.options.replication.mode, count_voters(signers)) - receiver_has;
    if (missing > 0 && attestations_.reach_of(own) >= index) {
        add(*own);
        missing -= is_voter(signers, member_.self);
    }
    for (const SignedAttestation* each :
         all.covering(member_.term, index, to,
                      [this](const Attestation& one) { return log_.agrees(one); })) {
        if (missing == 0) return;
        if (!is_voter(signers, each->statement.signer)) continue;
        add(*each);
        --missing;
    }
}

}  // namespace aerolith
