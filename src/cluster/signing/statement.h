#pragma once

#include <string>
#include <vector>

#include "cluster/signing/merkle.h"
#include "cluster/signing/signatures.h"

namespace aerolith {

/// On the wire and in proofs: never change.
enum class StatementKind : std::uint8_t {
    kSegment = 1,    ///< a leader: in my term the log up to index has this head
    kAck = 2,        ///< a member: up to index, with this head, it is durable here, in this term
    kVote = 3,       ///< a voter: my vote of the term is the candidate's; this is where my log ends
    kCertAck = 4,    ///< a member: that a quorum has acknowledged index and head is durable here
    kCommitted = 5,  ///< a leader: in my term the entry at index is the commit that `about` names
};

/// What a member of a group says of its log and can be held to. A head says everything before it
/// too, the configurations included.
struct Statement {
    StatementKind kind = StatementKind::kSegment;
    RaftNode signer = 0;
    RaftTerm term = 0;
    RaftIndex index = 0;
    Digest head{};
    Digest configuration{};       ///< kAck, kCertAck: hash of the members at the index
    Digest about{};               ///< kAck: hash of the leader's segment with this index, or zeros
    RaftNode candidate = 0;       ///< kVote
    RaftTerm certified_term = 0;  ///< kVote: the newest certificate the voter has: its term, its
    RaftIndex certified_index = 0;  ///< index
    Digest certified_head{};        ///< and its head
    bool operator==(const Statement&) const = default;
};

/// Hash of the statement in a group's context (signing_context()), so that it says nothing
/// elsewhere.
Digest statement_hash(const Digest& context, const Statement& statement);

/// Of a cluster's group in a mode.
Digest signing_context(std::string_view cluster, std::uint64_t group, std::string_view mode);

/// A statement as one leaf of what its signer signed in one go.
struct SignedStatement {
    Statement statement;
    MerklePath path;
    Ed25519Signature signature{};
    bool operator==(const SignedStatement&) const = default;
};

std::vector<SignedStatement> sign_statements(const Digest& context, const Signatures& signatures,
                                             const std::vector<Statement>& statements);
bool is_genuine(const Digest& context, const Signatures& signatures,
                const SignedStatement& statement);

void encode_statement(std::string& bytes, const SignedStatement& statement);
/// Survives any input.
Result<SignedStatement> decode_statement(class ByteReader& reader);

}  // namespace aerolith
