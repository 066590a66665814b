#include "cluster/signing/certificate.h"

#include <set>

namespace aerolith {

namespace {

constexpr std::uint32_t kMaxStatements = 1024;
constexpr std::uint32_t kMaxCertificates = 16;
constexpr std::uint32_t kMaxCertificateLinks = 1u << 20;

Error malformed_certificate() {
    return Error(SqlState::kProtocolViolation, "malformed quorum certificate");
}

void put_statements(std::string& bytes, const std::vector<SignedAttestation>& statements) {
    append_little(bytes, static_cast<std::uint32_t>(statements.size()));
    for (const SignedAttestation& each : statements) encode_attestation(bytes, each);
}

Result<std::vector<SignedAttestation>> read_statements(ByteReader& reader) {
    const auto count = TRY(reader.get<std::uint32_t>());
    if (count > kMaxStatements) return malformed_certificate();
    std::vector<SignedAttestation> statements;
    statements.reserve(count);
    for (std::uint32_t i = 0; i < count; ++i) statements.push_back(TRY(decode_attestation(reader)));
    return statements;
}

}  // namespace

std::size_t AttestationVerifier::count_signers(const Certificate& certificate, AttestationKind kind,
                                               const RaftConfiguration& members) const {
    std::vector<Digest> heads{certificate.head};
    RaftIndex index = certificate.index;
    for (const ChainLink& link : certificate.links)
        heads.push_back(extend_chain(heads.back(), ++index, link.term, link.kind, link.content));
    std::set<RaftNode> tried;  // so that repetitions cost no further verifications
    std::size_t signers = 0;
    for (const SignedAttestation& each : certificate.statements) {
        const Attestation& said = each.statement;
        if (said.kind != kind || said.term != certificate.term || said.index < certificate.index ||
            said.index - certificate.index >= heads.size() ||
            heads[said.index - certificate.index] != said.head || !is_voter(members, said.signer) ||
            !tried.insert(said.signer).second)
            continue;
        signers += has_valid_signature(context, signatures, each);
    }
    return signers;
}

bool AttestationVerifier::certifies(const Certificate& certificate, AttestationKind kind,
                                    const RaftConfiguration& members) const {
    return !members.empty() &&
           count_signers(certificate, kind, members) >= quorum_of(mode, count_voters(members));
}

bool is_elected(const AttestationVerifier& judge, const NewTerm& new_term,
                const RaftConfiguration& members) {
    std::set<RaftNode> tried;
    std::size_t voters = 0;
    for (const SignedAttestation& each : new_term.votes) {
        const Attestation& said = each.statement;
        if (said.kind != AttestationKind::kVote || said.term != new_term.term ||
            said.candidate != new_term.leader || !is_voter(members, said.signer) ||
            CertificateRank(said.certified_term, said.certified_index) > new_term.base.rank() ||
            !tried.insert(said.signer).second)
            continue;
        voters += has_valid_signature(judge.context, judge.signatures, each);
    }
    return new_term.base.term < new_term.term && !members.empty() &&
           voters >= quorum_of(judge.mode, count_voters(members));
}

void encode_certificate(std::string& bytes, const Certificate& certificate) {
    append_little(bytes, certificate.term);
    append_little(bytes, certificate.index);
    bytes.append(bytes_of(certificate.head));
    put_statements(bytes, certificate.statements);
    append_little(bytes, static_cast<std::uint32_t>(certificate.links.size()));
    for (const ChainLink& link : certificate.links) {
        append_little(bytes, link.term);
        append_little(bytes, link.kind);
        bytes.append(bytes_of(link.content));
    }
}

Result<Certificate> decode_certificate(ByteReader& reader) {
    Certificate certificate;
    certificate.term = TRY(reader.get<RaftTerm>());
    certificate.index = TRY(reader.get<RaftIndex>());
    certificate.head = TRY(reader.get<Digest>());
    certificate.statements = TRY(read_statements(reader));
    const auto links = TRY(reader.get<std::uint32_t>());
    if (links > kMaxCertificateLinks) return malformed_certificate();
    for (std::uint32_t i = 0; i < links; ++i) {
        ChainLink link;
        link.term = TRY(reader.get<RaftTerm>());
        link.kind = TRY(reader.get<RaftEntryKind>());
        link.content = TRY(reader.get<Digest>());
        certificate.links.push_back(link);
    }
    return certificate;
}

std::string encode_backing(const Backing& backing) {
    ByteWriter writer;
    writer.put(backing.highest.first).put(backing.highest.second);
    writer.put(static_cast<std::uint32_t>(backing.certificates.size()));
    for (const Certificate& each : backing.certificates) encode_certificate(writer.bytes(), each);
    writer.put(static_cast<std::uint8_t>(backing.new_term.has_value()));
    if (backing.new_term) {
        writer.put(backing.new_term->term).put(backing.new_term->leader);
        put_statements(writer.bytes(), backing.new_term->votes);
        encode_certificate(writer.bytes(), backing.new_term->base);
    }
    for (const auto* proof : {&backing.confirmation, &backing.snapshot}) {
        writer.put(static_cast<std::uint8_t>(proof->has_value()));
        if (*proof) encode_certificate(writer.bytes(), **proof);
    }
    writer.put(std::string_view(backing.snapshot_members));
    writer.put(static_cast<std::uint32_t>(backing.previous.size()));
    for (const auto& [index, head] : backing.previous) {
        writer.put(index);
        writer.bytes().append(bytes_of(head));
    }
    return writer.take();
}

Result<Backing> decode_backing(std::string_view bytes) {
    ByteReader reader(bytes);
    Backing backing;
    backing.highest.first = TRY(reader.get<RaftTerm>());
    backing.highest.second = TRY(reader.get<RaftIndex>());
    const auto count = TRY(reader.get<std::uint32_t>());
    if (count > kMaxCertificates) return malformed_certificate();
    for (std::uint32_t i = 0; i < count; ++i)
        backing.certificates.push_back(TRY(decode_certificate(reader)));
    if (TRY(reader.get<std::uint8_t>()) != 0) {
        NewTerm new_term;
        new_term.term = TRY(reader.get<RaftTerm>());
        new_term.leader = TRY(reader.get<RaftNode>());
        new_term.votes = TRY(read_statements(reader));
        new_term.base = TRY(decode_certificate(reader));
        backing.new_term = std::move(new_term);
    }
    for (auto* proof : {&backing.confirmation, &backing.snapshot})
        if (TRY(reader.get<std::uint8_t>()) != 0) *proof = TRY(decode_certificate(reader));
    backing.snapshot_members = TRY(reader.get_string());
    const auto previous = TRY(reader.get<std::uint32_t>());
    for (std::uint32_t i = 0; i < previous; ++i) {
        const auto index = TRY(reader.get<RaftIndex>());
        backing.previous.emplace_back(index, TRY(reader.get<Digest>()));
    }
    return backing;
}

}  // namespace aerolith
