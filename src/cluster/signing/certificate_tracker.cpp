#include "cluster/signing/certificate_tracker.h"

namespace aerolith {

/// As in Raft, entries of earlier terms are certified only together with one of the current term.
void CertificateTracker::advance() {
    if (member_.is_byzantine_mode()) return certify_in_two_phases();
    RaftIndex covered = attestations_.acks().covered(
        member_.options.replication.mode, log_.members(), member_.term, member_.self, own_index(),
        [this](const Attestation& ack) { return log_.agrees(ack); });
    // Stop before a configuration entry that is not appended yet, because it changes the quorum.
    const auto changes =
        std::ranges::find(log_.staged(), RaftEntryKind::kConfiguration, &ChainLink::kind);
    if (changes != log_.staged().end())
        covered = std::min(
            covered, log_.staged_from() + static_cast<RaftIndex>(changes - log_.staged().begin()));
    if (covered > certified_ && log_.known_term(covered) == member_.term) certified_ = covered;
}

void CertificateTracker::take_certificates(RaftNode from, std::vector<Certificate> received) {
    for (Certificate& each : received) {
        const auto known = heard_.find(from);
        if (each.rank() > certificate_.rank() &&
            (known == heard_.end() || each.rank() > known->second.rank()))
            heard_.insert_or_assign(from, std::move(each));
    }
}

void CertificateTracker::take_confirmation(Certificate received) {
    const Digest* head = log_.chain().head_at(received.index);
    if (received.index <= confirmed_ || received.index > log_.durable_index() || !head ||
        *head != received.head || log_.chain().term_at(received.index) != received.term)
        return;
    if (!member_.verifier().certifies(received, AttestationKind::kCertAck,
                                      log_.configuration_at(received.index))) {
        ++member_.refused;
        return;
    }
    confirmed_ = relayed_ = received.index;
    if (received.index > confirmation_.index) confirmation_ = std::move(received);
}

void CertificateTracker::adopt(Certificate certificate) {
    DEBUG_ASSERT(certificate.rank() > certificate_.rank());
    certificate_ = std::move(certificate);
    certified_ = std::max(confirmed_, certificate_.index);
    wants_stored_ = true;
    std::erase_if(heard_,
                  [this](const auto& each) { return each.second.rank() <= certificate_.rank(); });
}

/// Ignores certificates from before a mode change, which would outrank the entries written since.
Status CertificateTracker::restore(std::string_view bytes) {
    if (!member_.is_byzantine_mode() || bytes.empty()) return {};
    ByteReader reader(bytes);
    Certificate certificate = TRY(decode_certificate(reader));
    Certificate confirmation = TRY(decode_certificate(reader));
    const std::uint32_t changes = TRY(reader.get<std::uint32_t>());
    if (changes != member_.options.replication.changes) return {};
    certificate_ = std::move(certificate);
    confirmation_ = std::move(confirmation);
    stored_confirmation_ = confirmation_.index;
    certified_ = std::max(certified_, certificate_.index);
    return {};
}

std::string CertificateTracker::certificates_to_store() {
    std::string bytes;
    wants_stored_ = false;
    if (certificate_.term == 0) return bytes;
    is_storing_ = true;
    stored_confirmation_ = confirmation_.index;
    encode_certificate(bytes, certificate_);
    encode_certificate(bytes, confirmation_);
    append_little(bytes, member_.options.replication.changes);
    return bytes;
}

RaftIndex CertificateTracker::certified() const {
    if (!member_.signs() || !member_.guards(SigningGuards::kCertificates)) return UINT64_MAX;
    return member_.is_byzantine_mode() && member_.guards(SigningGuards::kSecondPhase) ? confirmed_
                                                                                      : certified_;
}

std::optional<Certificate> CertificateTracker::proof_of(RaftIndex index) const {
    const RaftIndex end = confirmation_.index;
    if (index > end || !log_.chain().head_at(index) || !log_.chain().head_at(end) ||
        *log_.chain().head_at(end) != confirmation_.head)
        return std::nullopt;
    Certificate proof{
        confirmation_.term, index, *log_.chain().head_at(index), confirmation_.statements, {}};
    for (RaftIndex next = index + 1; next <= end; ++next)
        proof.links.push_back(*log_.chain().at(next));
    proof.links.insert(proof.links.end(), confirmation_.links.begin(), confirmation_.links.end());
    add_later_signers(proof);
    return proof;
}

CertificateStatus CertificateTracker::status() const {
    const AttestationQuorum& said =
        member_.is_byzantine_mode() ? attestations_.certacks() : attestations_.acks();
    const RaftIndex own = member_.is_byzantine_mode()
                              ? attestations_.reach_of(attestations_.own_certack())
                              : own_index();
    CertificateStatus status;
    status.index = member_.is_byzantine_mode() ? confirmed_ : certified_;
    status.refused = member_.refused;
    if (const Digest* head = log_.chain().head_at(status.index)) status.head = *head;
    status.term = log_.chain().term_at(status.index);
    if (own >= status.index) status.signers.push_back(member_.self);
    for (const SignedAttestation* each :
         said.covering(member_.term, status.index, 0,
                       [this](const Attestation& one) { return log_.agrees(one); }))
        status.signers.push_back(each->statement.signer);
    std::ranges::sort(status.signers);
    return status;
}

/// Returns the index that this replica has acknowledged in the current term.
RaftIndex CertificateTracker::own_index() const {
    return member_.leads ? log_.durable_index() : attestations_.reach_of(attestations_.own_ack());
}

void CertificateTracker::certify_in_two_phases() {
    adopt_received();
    const RaftIndex covered =
        covered_by(attestations_.acks(), attestations_.reach_of(attestations_.own_ack()));
    if (log_.chain().term_at(covered) == member_.term &&
        CertificateRank(member_.term, covered) > certificate_.rank()) {
        std::optional<Certificate> formed =
            assemble(attestations_.acks(), attestations_.own_ack(), covered);
        if (formed) adopt(std::move(*formed));
    }
    const RaftIndex confirmed =
        covered_by(attestations_.certacks(), attestations_.reach_of(attestations_.own_certack()));
    if (confirmed > confirmed_ && log_.chain().term_at(confirmed) == member_.term) {
        confirmed_ = confirmed;
        std::optional<Certificate> proof =
            assemble(attestations_.certacks(), attestations_.own_certack(), confirmed);
        if (proof) confirmation_ = std::move(*proof);
    }
}

RaftIndex CertificateTracker::covered_by(const AttestationQuorum& said, RaftIndex own) const {
    RaftIndex end = UINT64_MAX;
    for (auto each = log_.configurations().rbegin(); each != log_.configurations().rend(); ++each) {
        const RaftIndex covered = std::min(
            end,
            said.covered(member_.options.replication.mode, each->second, member_.term, member_.self,
                         own, [this](const Attestation& one) { return log_.agrees(one); }));
        if (covered >= each->first) return covered;
        end = each->first - 1;
    }
    return 0;
}

/// Chooses the signers whose logs extend least beyond the index, to minimize the links.
std::optional<Certificate> CertificateTracker::assemble(const AttestationQuorum& said,
                                                        const std::optional<SignedAttestation>& own,
                                                        RaftIndex index) const {
    if (!log_.chain().head_at(index)) return std::nullopt;
    Certificate formed{member_.term, index, *log_.chain().head_at(index), {}, {}};
    std::vector<const SignedAttestation*> all =
        said.covering(member_.term, index, member_.self,
                      [this](const Attestation& each) { return log_.agrees(each); });
    if (index > 0 && attestations_.reach_of(own) >= index) all.push_back(&*own);
    const RaftConfiguration& members = log_.configuration_at(index);
    std::erase_if(all, [&members](const SignedAttestation* each) {
        return !is_voter(members, each->statement.signer);
    });
    std::ranges::sort(all, {}, [](const SignedAttestation* each) { return each->statement.index; });
    const std::size_t quorum = quorum_of(member_.options.replication.mode, count_voters(members));
    if (all.size() < quorum) return std::nullopt;
    all.resize(quorum);
    for (const SignedAttestation* each : all) formed.statements.push_back(*each);
    for (RaftIndex next = index + 1; next <= all.back()->statement.index; ++next)
        formed.links.push_back(*log_.chain().at(next));
    return formed;
}

/// Adds signers beyond the original quorum, because a returning member may know only those as voters.
void CertificateTracker::add_later_signers(Certificate& proof) const {
    if (proof.term != member_.term) return;
    auto add = [&](const SignedAttestation& each) {
        proof.statements.push_back(each);
        while (proof.index + proof.links.size() < each.statement.index)
            proof.links.push_back(*log_.chain().at(proof.index + proof.links.size() + 1));
    };
    if (attestations_.reach_of(attestations_.own_certack()) >= confirmation_.index)
        add(*attestations_.own_certack());
    for (const SignedAttestation* each : attestations_.certacks().covering(
             member_.term, confirmation_.index, member_.self,
             [this](const Attestation& one) { return log_.agrees(one); }))
        add(*each);
}

/// Adopts received certificates that match the local log.
void CertificateTracker::adopt_received() {
    for (auto each = heard_.begin(); each != heard_.end();) {
        const Certificate& heard = each->second;
        const Digest* head = log_.chain().head_at(heard.index);
        const bool is_ours = heard.term <= member_.term && head && *head == heard.head &&
                             log_.chain().term_at(heard.index) == heard.term;
        if (!is_ours && heard.rank() > certificate_.rank()) {
            ++each;
            continue;
        }
        Certificate certificate = std::move(each->second);
        each = heard_.erase(each);
        if (!is_ours || certificate.rank() <= certificate_.rank()) continue;
        if (!member_.verifier().certifies(certificate, AttestationKind::kAck,
                                          log_.configuration_at(certificate.index))) {
            ++member_.refused;
            continue;
        }
        adopt(std::move(certificate));
        return adopt_received();
    }
}

}  // namespace aerolith
