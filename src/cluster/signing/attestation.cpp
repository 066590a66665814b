#include "cluster/signing/attestation.h"

#include "common/bytes.h"

namespace aerolith {

namespace {

constexpr std::uint8_t kAttestationVersion = 1;
constexpr std::size_t kMaxSiblings = 32;

Error malformed() {
    return Error(SqlState::kProtocolViolation, "malformed signed attestation");
}

void append_plain(std::string& bytes, const Attestation& statement) {
    append_little(bytes, kAttestationVersion);
    append_little(bytes, statement.kind);
    append_little(bytes, statement.signer);
    append_little(bytes, statement.term);
    append_little(bytes, statement.index);
    bytes.append(bytes_of(statement.head));
    bytes.append(bytes_of(statement.configuration));
    bytes.append(bytes_of(statement.about));
    append_little(bytes, statement.candidate);
    append_little(bytes, statement.certified_term);
    append_little(bytes, statement.certified_index);
    bytes.append(bytes_of(statement.certified_head));
}

Result<Attestation> read_plain(ByteReader& reader) {
    if (TRY(reader.get<std::uint8_t>()) != kAttestationVersion) return malformed();
    Attestation statement;
    statement.kind = TRY(reader.get<AttestationKind>());
    if (statement.kind < AttestationKind::kSegment ||
        statement.kind > AttestationKind::kConflictingLocks)
        return malformed();
    statement.signer = TRY(reader.get<RaftNode>());
    statement.term = TRY(reader.get<RaftTerm>());
    statement.index = TRY(reader.get<RaftIndex>());
    statement.head = TRY(reader.get<Digest>());
    statement.configuration = TRY(reader.get<Digest>());
    statement.about = TRY(reader.get<Digest>());
    statement.candidate = TRY(reader.get<RaftNode>());
    statement.certified_term = TRY(reader.get<RaftTerm>());
    statement.certified_index = TRY(reader.get<RaftIndex>());
    statement.certified_head = TRY(reader.get<Digest>());
    return statement;
}

/// Returns the bytes to sign: the number of leaves and the Merkle root.
std::string signed_bytes(const Digest& root, std::uint32_t leaves) {
    std::string bytes("aerolith statements ");
    append_little(bytes, leaves);
    bytes.append(bytes_of(root));
    return bytes;
}

}  // namespace

Digest signing_context(std::string_view cluster, std::uint64_t group, std::string_view mode) {
    ByteWriter writer;
    writer.put(std::string_view("aerolith group")).put(cluster).put(group).put(mode);
    return digest_of(writer.bytes());
}

Digest attestation_hash(const Digest& context, const Attestation& statement) {
    std::string bytes(bytes_of(context));
    append_plain(bytes, statement);
    return digest_of(bytes);
}

std::vector<std::vector<SignedAttestation>> sign_attestations(
    std::span<const GroupAttestations> groups, const Signatures& signatures) {
    std::vector<std::vector<SignedAttestation>> all(groups.size());
    MerkleTree tree;
    std::uint32_t count = 0;
    for (const auto& [context, statements] : groups) {
        for (const Attestation& statement : statements)
            tree.append(bytes_of(attestation_hash(context, statement)));
        count += static_cast<std::uint32_t>(statements.size());
    }
    if (count == 0) return all;
    const Ed25519Signature signature = signatures.sign(signed_bytes(tree.root(), count));
    std::uint32_t leaf = 0;
    for (std::size_t group = 0; group < groups.size(); ++group)
        for (const Attestation& statement : groups[group].statements) {
            all[group].push_back({statement, {leaf, count, tree.proof(leaf)}, signature});
            ++leaf;
        }
    return all;
}

std::vector<SignedAttestation> sign_attestations(const Digest& context,
                                                 const Signatures& signatures,
                                                 const std::vector<Attestation>& statements) {
    const GroupAttestations group{context, statements};
    return std::move(sign_attestations({&group, 1}, signatures).front());
}

bool has_valid_signature(const Digest& context, const Signatures& signatures,
                         const SignedAttestation& statement) {
    const MerklePath& path = statement.path;
    const Digest leaf = merkle_leaf_hash(bytes_of(attestation_hash(context, statement.statement)));
    const std::optional<Digest> root = implied_root(path.leaf, path.leaves, leaf, path.siblings);
    return root && signatures.is_of(statement.statement.signer, signed_bytes(*root, path.leaves),
                                    statement.signature);
}

void encode_attestation(std::string& bytes, const SignedAttestation& statement) {
    append_plain(bytes, statement.statement);
    append_little(bytes, statement.path.leaf);
    append_little(bytes, statement.path.leaves);
    append_little(bytes, static_cast<std::uint8_t>(statement.path.siblings.size()));
    for (const Digest& sibling : statement.path.siblings) bytes.append(bytes_of(sibling));
    bytes.append(reinterpret_cast<const char*>(statement.signature.data()),
                 statement.signature.size());
}

Result<SignedAttestation> decode_attestation(ByteReader& reader) {
    SignedAttestation statement;
    statement.statement = TRY(read_plain(reader));
    statement.path.leaf = TRY(reader.get<std::uint32_t>());
    statement.path.leaves = TRY(reader.get<std::uint32_t>());
    const auto siblings = TRY(reader.get<std::uint8_t>());
    if (siblings > kMaxSiblings) return malformed();
    statement.path.siblings.resize(siblings);
    for (Digest& sibling : statement.path.siblings) sibling = TRY(reader.get<Digest>());
    statement.signature = TRY(reader.get<Ed25519Signature>());
    return statement;
}

}  // namespace aerolith
