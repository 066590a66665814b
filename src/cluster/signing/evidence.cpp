#include "cluster/signing/evidence.h"

#include "cluster/raft/raft_configuration.h"
#include "cluster/signing/replication_mode.h"
#include "cluster/signing/row_proof.h"
#include "common/bytes.h"

namespace aerolith {

namespace {

constexpr std::uint8_t kEvidenceVersion = 3;

/// Returns the head that `longer` implies at the index of `shorter`, or nullptr if the links do not connect them.
const Digest* implied_head(const Evidence& evidence, const Attestation& shorter,
                           const Attestation& longer) {
    if (shorter.index + evidence.links.size() != longer.index) return nullptr;
    Digest head = evidence.implied;
    RaftIndex index = shorter.index;
    for (const ChainLink& link : evidence.links)
        head = extend_chain(head, ++index, link.term, link.kind, link.content);
    return head == longer.head ? &evidence.implied : nullptr;
}

bool are_two_segments(const Evidence& evidence) {
    const Attestation& first = evidence.first.statement;
    const Attestation& second = evidence.second.statement;
    if (first.kind != AttestationKind::kSegment || second.kind != AttestationKind::kSegment)
        return false;
    if (first.index == second.index) return first.head != second.head;
    const Digest* implied = implied_head(evidence, first, second);
    return implied && *implied != first.head;
}

bool are_two_votes(const Attestation& first, const Attestation& second) {
    return first.kind == AttestationKind::kVote && second.kind == AttestationKind::kVote &&
           first.candidate != second.candidate;
}

/// In one term a member follows one leader, whose log has one head at each index.
bool are_two_acks(const Attestation& first, const Attestation& second) {
    return first.kind == second.kind &&
           (first.kind == AttestationKind::kAck || first.kind == AttestationKind::kCertAck) &&
           first.index == second.index && first.head != second.head;
}

/// An honest member stores a certificate before confirming it, and reports its highest in every later vote.
bool hides_certificate(const Attestation& confirmed, const Attestation& vote) {
    return confirmed.kind == AttestationKind::kCertAck && vote.kind == AttestationKind::kVote &&
           confirmed.signer == vote.signer && confirmed.term < vote.term &&
           std::pair(vote.certified_term, vote.certified_index) <
               std::pair(confirmed.term, confirmed.index);
}

/// Returns whether the links lead to the segment `second`.
bool is_signed_log(const Evidence& evidence) {
    const Attestation& segment = evidence.second.statement;
    if (segment.kind != AttestationKind::kSegment || evidence.links.empty() ||
        evidence.links.size() > segment.index)
        return false;
    Attestation before;
    before.index = segment.index - evidence.links.size();
    return implied_head(evidence, before, segment) != nullptr;
}

/// A leader assigns a commit its timestamp and its place in the log in one step.
bool has_falling_timestamps(const Evidence& evidence) {
    const auto is_own = [&](const ChainLink& link) {
        return link.term == evidence.second.statement.term && link.kind == RaftEntryKind::kCommand;
    };
    const Digest content = digest_of(evidence.entries[1]);
    const auto later = std::ranges::find(evidence.links.begin() + 1, evidence.links.end(), content,
                                         &ChainLink::content);
    if (later == evidence.links.end() || !is_own(evidence.links.front()) || !is_own(*later))
        return false;
    const std::optional<Timestamp> first = commit_of(evidence.entries[0]);
    const std::optional<Timestamp> second = commit_of(evidence.entries[1]);
    return first && second && *second <= *first;
}

std::optional<std::string> offence_of_accusation(AttestationKind kind) {
    switch (kind) {
        case AttestationKind::kInvalidEntry:
            return "logged an invalid entry";
        case AttestationKind::kUnsignedCommit:
            return "logged a commit that its gateway has not signed";
        case AttestationKind::kConflictingLocks:
            return "let two transactions commit under conflicting locks";
        default:
            return std::nullopt;
    }
}

/// The accused leader has signed the configuration, so the witnesses cannot choose f. With f = 0, a single node would
/// suffice. f + 1 witnesses would not: a faulty node can mislead an honest one with a false snapshot.
std::optional<std::string> witnessed_offence(const Evidence& evidence) {
    const Attestation& segment = evidence.second.statement;
    const ChainLink& entry = evidence.links.front();
    const std::size_t faulty =
        max_faulty_voters(ReplicationMode::kByzantine, count_voters(evidence.members));
    if (entry.term != segment.term || faulty == 0 ||
        segment.configuration != digest_of(encode_configuration(evidence.members)))
        return std::nullopt;
    const RaftIndex index = segment.index - evidence.links.size() + 1;
    Attestation expected{
        evidence.witnesses.front().statement.kind, 0, entry.term, index,
        extend_chain(evidence.implied, index, entry.term, entry.kind, entry.content)};
    std::set<RaftNode> signers;
    for (const SignedAttestation& witness : evidence.witnesses) {
        expected.signer = witness.statement.signer;
        if (witness.statement != expected || !is_voter(evidence.members, expected.signer) ||
            expected.signer == segment.signer || !signers.insert(expected.signer).second)
            return std::nullopt;
    }
    return signers.size() > 2 * faulty ? offence_of_accusation(expected.kind) : std::nullopt;
}

std::optional<std::string> contradiction_in_log(const Evidence& evidence) {
    if (evidence.first.statement != evidence.second.statement || !is_signed_log(evidence))
        return std::nullopt;
    if (evidence.entries.empty()) return witnessed_offence(evidence);
    if (evidence.witnesses.empty() && evidence.entries.size() == 2 &&
        evidence.links.front().content == digest_of(evidence.entries.front()) &&
        has_falling_timestamps(evidence))
        return "gave a commit a timestamp that is not above an earlier one";
    return std::nullopt;
}

void append_sized(std::string& bytes, std::string_view value) {
    append_little(bytes, static_cast<std::uint32_t>(value.size()));
    bytes.append(value);
}

}  // namespace

std::set<RaftNode> Evidence::signers() const {
    std::set<RaftNode> nodes{first.statement.signer, second.statement.signer};
    for (const SignedAttestation& witness : witnesses) nodes.insert(witness.statement.signer);
    return nodes;
}

std::optional<std::string> contradiction(const Digest& context, const Evidence& evidence) {
    if (!evidence.entries.empty() || !evidence.witnesses.empty())
        return contradiction_in_log(evidence);
    const Attestation& first = evidence.first.statement;
    const Attestation& second = evidence.second.statement;
    // An acknowledgement includes the hash of the leader's segment that it answers.
    if (first.kind == AttestationKind::kAck && second.kind == AttestationKind::kSegment &&
        first.term == second.term && first.index == second.index && first.head != second.head &&
        first.about == attestation_hash(context, second))
        return "acknowledged another log than it was sent";
    if (hides_certificate(first, second)) return "hid a certificate that it had confirmed";
    if (first.signer != second.signer || first.term != second.term) return std::nullopt;
    if (are_two_segments(evidence)) return "sent two logs in one term";
    if (are_two_votes(first, second)) return "voted twice in one term";
    if (are_two_acks(first, second)) return "acknowledged two logs in one term";
    return std::nullopt;
}

bool convicts(const Digest& context, const Signatures& signatures, const Evidence& evidence) {
    const auto is_signed = [&](const SignedAttestation& each) {
        return has_valid_signature(context, signatures, each);
    };
    return contradiction(context, evidence) && is_signed(evidence.first) &&
           is_signed(evidence.second) && std::ranges::all_of(evidence.witnesses, is_signed);
}

bool is_valid_evidence(std::string_view cluster, const Signatures& signatures,
                       const Evidence& evidence) {
    for (const RaftNode node : evidence.signers()) {
        if (const auto found = evidence.certificates.find(node);
            found != evidence.certificates.end())
            signatures.offer_certificate(node, found->second);
    }
    return convicts(evidence.context(cluster), signatures, evidence);
}

std::string encode_evidence(const Evidence& evidence) {
    std::string bytes;
    append_little(bytes, kEvidenceVersion);
    append_little(bytes, evidence.group);
    append_sized(bytes, evidence.replication);
    encode_attestation(bytes, evidence.first);
    encode_attestation(bytes, evidence.second);
    bytes.append(bytes_of(evidence.implied));
    append_little(bytes, static_cast<std::uint32_t>(evidence.links.size()));
    for (const ChainLink& link : evidence.links) {
        append_little(bytes, link.term);
        append_little(bytes, link.kind);
        bytes.append(bytes_of(link.content));
    }
    append_little(bytes, static_cast<std::uint8_t>(evidence.entries.size()));
    for (const std::string& entry : evidence.entries) append_sized(bytes, entry);
    append_little(bytes, static_cast<std::uint16_t>(evidence.witnesses.size()));
    for (const SignedAttestation& witness : evidence.witnesses) encode_attestation(bytes, witness);
    if (!evidence.witnesses.empty()) append_sized(bytes, encode_configuration(evidence.members));
    append_little(bytes, static_cast<std::uint16_t>(evidence.certificates.size()));
    for (const auto& [node, pem] : evidence.certificates) {
        append_little(bytes, node);
        append_sized(bytes, pem);
    }
    return bytes;
}

Result<Evidence> decode_evidence(std::string_view bytes) {
    ByteReader reader(bytes);
    if (TRY(reader.get<std::uint8_t>()) != kEvidenceVersion)
        return Error(SqlState::kProtocolViolation,
                     "evidence against a node has an unknown format version");
    Evidence evidence;
    evidence.group = TRY(reader.get<std::uint64_t>());
    evidence.replication = TRY(reader.get_string());
    evidence.first = TRY(decode_attestation(reader));
    evidence.second = TRY(decode_attestation(reader));
    evidence.implied = TRY(reader.get<Digest>());
    const auto count = TRY(reader.get<std::uint32_t>());
    if (count > Evidence::kMaxLinks)
        return Error(SqlState::kProtocolViolation,
                     "evidence against a node has too many hash chain links");
    for (std::uint32_t i = 0; i < count; ++i) {
        ChainLink link;
        link.term = TRY(reader.get<RaftTerm>());
        link.kind = TRY(reader.get<RaftEntryKind>());
        link.content = TRY(reader.get<Digest>());
        evidence.links.push_back(link);
    }
    for (auto left = TRY(reader.get<std::uint8_t>()); left > 0; --left)
        evidence.entries.emplace_back(TRY(reader.get_string()));
    for (auto left = TRY(reader.get<std::uint16_t>()); left > 0; --left)
        evidence.witnesses.push_back(TRY(decode_attestation(reader)));
    if (!evidence.witnesses.empty())
        evidence.members = TRY(decode_configuration(TRY(reader.get_string())));
    for (auto left = TRY(reader.get<std::uint16_t>()); left > 0; --left) {
        const auto node = TRY(reader.get<RaftNode>());
        evidence.certificates[node] = TRY(reader.get_string());
    }
    // Every node repeats evidence in its gossip, so the accused must not be able to pad it.
    constexpr std::size_t kMaxModeBytes = 64;
    const auto is_too_long = [](const std::string& entry) {
        return entry.size() > Evidence::kMaxEntryBytes;
    };
    if (evidence.replication.size() > kMaxModeBytes || evidence.entries.size() > 2 ||
        std::ranges::any_of(evidence.entries, is_too_long) ||
        evidence.witnesses.size() > evidence.members.size())
        return Error(SqlState::kProtocolViolation, "evidence against a node is too long");
    return evidence;
}

}  // namespace aerolith
