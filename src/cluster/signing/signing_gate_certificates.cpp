// Byzantine mode: storing, confirming and distributing certificates.
#include "cluster/signing/signing_gate.h"

namespace aerolith {

/// Ignores certificates from before a mode change, which would outrank the entries written since.
Status SigningGate::restore(std::string_view bytes) {
    if (!is_byzantine_mode() || bytes.empty()) return {};
    ByteReader reader(bytes);
    Certificate certificate = TRY(decode_certificate(reader));
    Certificate confirmation = TRY(decode_certificate(reader));
    const std::uint32_t changes = TRY(reader.get<std::uint32_t>());
    if (changes != options_.replication.changes) return {};
    certificate_ = std::move(certificate);
    confirmation_ = std::move(confirmation);
    certified_ = std::max(certified_, certificate_.index);
    return {};
}

std::string SigningGate::certificates_to_store() {
    std::string bytes;
    if (certificate_.term == 0) return bytes;
    wants_stored_ = false;
    is_storing_ = true;
    encode_certificate(bytes, certificate_);
    encode_certificate(bytes, confirmation_);
    append_little(bytes, options_.replication.changes);
    return bytes;
}

const RaftConfiguration& SigningGate::configuration_at(RaftIndex index) const {
    auto behind = members_.upper_bound(index);
    if (behind != members_.begin()) --behind;
    return behind->second;
}

RaftIndex SigningGate::reach_of(const std::optional<SignedAttestation>& own) const {
    return own && own->statement.term == term_ ? own->statement.index : 0;
}

RaftIndex SigningGate::covered_by(const AttestationQuorum& said, RaftIndex own) const {
    RaftIndex end = UINT64_MAX;
    for (auto each = members_.rbegin(); each != members_.rend(); ++each) {
        const RaftIndex covered =
            std::min(end, said.covered(options_.replication.mode, each->second, term_, self_, own,
                                       [this](const Attestation& one) { return agrees(one); }));
        if (covered >= each->first) return covered;
        end = each->first - 1;
    }
    return 0;
}

void SigningGate::certify_in_two_phases() {
    adopt_heard();
    const RaftIndex covered = covered_by(acks_, reach_of(own_ack_));
    if (chain_.term_at(covered) == term_ && CertificateRank(term_, covered) > certificate_.rank()) {
        std::optional<Certificate> formed = assemble(acks_, own_ack_, covered);
        if (formed) adopt(std::move(*formed));
    }
    const RaftIndex confirmed = covered_by(certacks_, reach_of(own_certack_));
    if (confirmed > confirmed_ && chain_.term_at(confirmed) == term_) {
        confirmed_ = confirmed;
        std::optional<Certificate> proof = assemble(certacks_, own_certack_, confirmed);
        if (proof) confirmation_ = std::move(*proof);
    }
    release_results();
}

/// Chooses the signers whose logs extend least beyond the index, to minimize the links.
std::optional<Certificate> SigningGate::assemble(const AttestationQuorum& said,
                                                 const std::optional<SignedAttestation>& own,
                                                 RaftIndex index) const {
    if (!chain_.head_at(index)) return std::nullopt;
    Certificate formed{term_, index, *chain_.head_at(index), {}, {}};
    std::vector<const SignedAttestation*> all = said.covering(
        term_, index, self_, [this](const Attestation& each) { return agrees(each); });
    if (index > 0 && reach_of(own) >= index) all.push_back(&*own);
    const RaftConfiguration& members = configuration_at(index);
    std::erase_if(all, [&members](const SignedAttestation* each) {
        return !is_voter(members, each->statement.signer);
    });
    std::ranges::sort(all, {}, [](const SignedAttestation* each) { return each->statement.index; });
    const std::size_t quorum = quorum_of(options_.replication.mode, count_voters(members));
    if (all.size() < quorum) return std::nullopt;
    all.resize(quorum);
    for (const SignedAttestation* each : all) formed.statements.push_back(*each);
    for (RaftIndex next = index + 1; next <= all.back()->statement.index; ++next)
        formed.links.push_back(*chain_.at(next));
    return formed;
}

std::optional<Certificate> SigningGate::proof_of(RaftIndex index) const {
    const RaftIndex end = confirmation_.index;
    if (index > end || !chain_.head_at(index) || !chain_.head_at(end) ||
        *chain_.head_at(end) != confirmation_.head)
        return std::nullopt;
    Certificate proof{
        confirmation_.term, index, *chain_.head_at(index), confirmation_.statements, {}};
    for (RaftIndex next = index + 1; next <= end; ++next) proof.links.push_back(*chain_.at(next));
    proof.links.insert(proof.links.end(), confirmation_.links.begin(), confirmation_.links.end());
    add_later_signers(proof);
    return proof;
}

/// Adds signers beyond the original quorum, because a returning member may know only those as voters.
void SigningGate::add_later_signers(Certificate& proof) const {
    if (proof.term != term_) return;
    auto add = [&](const SignedAttestation& each) {
        proof.statements.push_back(each);
        while (proof.index + proof.links.size() < each.statement.index)
            proof.links.push_back(*chain_.at(proof.index + proof.links.size() + 1));
    };
    if (reach_of(own_certack_) >= confirmation_.index) add(*own_certack_);
    for (const SignedAttestation* each :
         certacks_.covering(term_, confirmation_.index, self_,
                            [this](const Attestation& one) { return agrees(one); }))
        add(*each);
}

void SigningGate::adopt(Certificate certificate) {
    certificate_ = std::move(certificate);
    certified_ = std::max(confirmed_, certificate_.index);
    wants_stored_ = true;
    std::erase_if(heard_,
                  [this](const auto& each) { return each.second.rank() <= certificate_.rank(); });
}

/// Adopts received certificates that match the local log.
void SigningGate::adopt_heard() {
    for (auto each = heard_.begin(); each != heard_.end();) {
        const Certificate& heard = each->second;
        const Digest* head = chain_.head_at(heard.index);
        const bool is_ours = heard.term <= term_ && head && *head == heard.head &&
                             chain_.term_at(heard.index) == heard.term;
        if (!is_ours && heard.rank() > certificate_.rank()) {
            ++each;
            continue;
        }
        Certificate certificate = std::move(each->second);
        each = heard_.erase(each);
        if (!is_ours || certificate.rank() <= certificate_.rank()) continue;
        if (!certifies(certificate, AttestationKind::kAck, configuration_at(certificate.index))) {
            ++refused_;
            continue;
        }
        adopt(std::move(certificate));
        return adopt_heard();
    }
}

bool SigningGate::certifies(const Certificate& certificate, AttestationKind kind,
                            const RaftConfiguration& members) const {
    return AttestationVerifier{options_.replication.mode, context_, *options_.signatures}.certifies(
        certificate, kind, members);
}

/// Returns the index that this replica should acknowledge now, or 0. Only entries of the current term are acknowledged;
/// they cover the earlier ones.
RaftIndex SigningGate::acknowledgeable() const {
    return reach_of(own_ack_) < durable_ && may_acknowledge(durable_) ? durable_ : 0;
}

/// A leader needs its own signed vote for the first messages of its term.
bool SigningGate::wants_own() const {
    if (!is_byzantine_mode()) return false;
    return acknowledgeable() != 0 || wants_confirmation() ||
           (leads_ && !votes_.contains({term_, self_}));
}

bool SigningGate::wants_confirmation() const {
    return !wants_stored_ && !is_storing_ && certificate_.term == term_ && certificate_.term != 0 &&
           reach_of(own_certack_) < certificate_.index && chain_.head_at(certificate_.index);
}

void SigningGate::prepare_own() {
    if (!is_byzantine_mode()) return;
    if (const RaftIndex index = acknowledgeable())
        prepared_.push_back(acknowledgement(index, leads_ ? self_ : leader_));
    if (wants_confirmation()) {
        Attestation said = statement_at(AttestationKind::kCertAck, certificate_.index);
        said.configuration = members_at(certificate_.index);
        prepared_.push_back(said);
    }
    if (leads_ && !votes_.contains({term_, self_})) prepared_.push_back(vote_for(self_));
}

/// Acknowledgements of entries before the current term cannot commit anything, and confirmed entries are already
/// decided, so both are safe to report.
RaftIndex SigningGate::shown_limit() const {
    const auto start = starts_.find(term_);
    const RaftIndex before = start == starts_.end() ? chain_.last_index() : start->second - 1;
    return std::max(before, std::min(certified(), chain_.last_index()));
}

/// The core commits on a simple majority, so an acknowledgement is reported to it only once confirmed. Responses
/// without a signed acknowledgement are dropped, so that a leader whom no follower accepts steps down.
bool SigningGate::hold_result(RaftMessage& message, AppendEntriesResult& result) {
    if (result.rejected != 0) return true;
    const RaftIndex limit = shown_limit();
    if (result.last_index <= limit) return true;
    const SignedAttestation* ack = acks_.of(message.from, message.term);
    if (!ack || ack->statement.index < result.last_index || !agrees(ack->statement))
        return refuse();
    held_results_.insert_or_assign(message.from, message);
    result.last_index = limit;
    return true;
}

void SigningGate::release_results() {
    const RaftIndex limit = shown_limit();
    for (auto& [member, message] : held_results_) {
        auto& result = std::get<AppendEntriesResult>(message.body);
        auto& shown = shown_[member];
        const RaftIndex now = std::min(result.last_index, limit);
        if (now <= shown) continue;
        shown = now;
        released_.push_back(message);
        std::get<AppendEntriesResult>(released_.back().body).last_index = now;
    }
}

void SigningGate::take_backing(RaftNode from, std::string_view bytes) {
    previous_.clear();
    if (!is_byzantine_mode() || bytes.empty()) return;
    Result<Backing> decoded = decode_backing(bytes);
    if (!decoded.ok()) {
        ++refused_;
        return;
    }
    Backing& backing = *decoded;
    highest_[from] = backing.highest;
    for (Certificate& each : backing.certificates) {
        const auto known = heard_.find(from);
        if (each.rank() > certificate_.rank() &&
            (known == heard_.end() || each.rank() > known->second.rank()))
            heard_.insert_or_assign(from, std::move(each));
    }
    const auto& said = backing.new_term;
    if (said && said->leader == from && said->term >= term_ && accepted_.term != said->term)
        new_term_ = std::move(backing.new_term);
    previous_.insert(backing.previous.begin(), backing.previous.end());
    if (backing.snapshot)
        snapshots_.insert_or_assign(
            from, std::pair(std::move(*backing.snapshot), std::move(backing.snapshot_members)));
    accept_new_term();
    certify();
}

std::string SigningGate::backing(RaftNode to, std::span<const RaftMessage> messages) {
    if (!is_byzantine_mode()) return {};
    Backing backing;
    backing.highest = certificate_.rank();
    bool is_quiet = true;  // only heartbeats, so resending is cheap
    for (const RaftMessage& message : messages) {
        if (const auto* install = std::get_if<InstallSnapshot>(&message.body)) {
            backing.snapshot = proof_of(install->snapshot.index);
            backing.snapshot_members = encode_configuration(configuration_at(confirmation_.index));
        }
        const auto* append = std::get_if<AppendEntries>(&message.body);
        const Digest* head = append ? chain_.head_at(append->prev_index) : nullptr;
        if (head && message.term == term_) backing.previous.emplace_back(append->prev_index, *head);
        is_quiet = is_quiet && append && append->entries.empty();
    }
    const bool is_new = leads_ && to != 0 && !acks_.of(to, term_);
    if (is_new) backing.new_term = own_new_term();
    CertificateRank& sent = sent_[to];
    const SignedAttestation* confirmed = certacks_.of(to, term_);
    const bool has_it = confirmed && confirmed->statement.index >= certificate_.index;
    const bool is_due = sent < certificate_.rank() || is_quiet || is_new || to == 0;
    if (certificate_.term != 0 && !has_it && is_due && (leads_ || to == 0)) {
        backing.certificates.push_back(certificate_);
        sent = certificate_.rank();
    }
    return encode_backing(backing);
}

bool SigningGate::has_news_for(RaftNode member) const {
    if (!is_byzantine_mode()) return false;
    if (!leads_) return member == leader_ && reach_of(own_certack_) > certack_sent_;
    const auto sent = sent_.find(member);
    return certificate_.term == term_ &&
           (sent == sent_.end() || sent->second < certificate_.rank());
}

void SigningGate::add_confirmation(std::vector<SignedAttestation>& statements) {
    if (reach_of(own_certack_) == 0) return;
    statements.push_back(*own_certack_);
    certack_sent_ = own_certack_->statement.index;
}

bool SigningGate::may_send(const RaftMessage& message) const {
    const auto* install = std::get_if<InstallSnapshot>(&message.body);
    if (!is_byzantine_mode() || !install || message.term != term_) return true;
    return proof_of(install->snapshot.index).has_value();
}

}  // namespace aerolith
