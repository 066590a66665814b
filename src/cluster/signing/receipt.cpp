#include "cluster/signing/receipt.h"

#include <algorithm>

#include "cluster/raft/raft_configuration.h"
#include "security/cluster_certificate.h"

namespace aerolith {

namespace {

template <class... Arguments>
Error invalid(fmt::format_string<Arguments...> text, Arguments&&... arguments) {
    return Error(SqlState::kInvalidParameterValue,
                 fmt::format(text, std::forward<Arguments>(arguments)...));
}

/// Returns the chain heads, starting with the entry's.
std::vector<Digest> heads_of(const Receipt& receipt) {
    RaftIndex index = receipt.index;
    std::vector<Digest> heads{extend_chain(receipt.previous_head, index, receipt.entry.term,
                                           receipt.entry.kind, receipt.entry.content)};
    for (const ChainLink& link : receipt.links)
        heads.push_back(extend_chain(heads.back(), ++index, link.term, link.kind, link.content));
    return heads;
}

Status check_acknowledgement(const Receipt& receipt, const std::vector<Digest>& heads,
                             const Attestation& said, RaftTerm term) {
    const AttestationKind kind = receipt.replication.mode == ReplicationMode::kByzantine
                                     ? AttestationKind::kCertAck
                                     : AttestationKind::kAck;
    if (said.kind != kind)
        return invalid("the receipt contains a signature that is not an acknowledgement");
    if (said.term != term)
        return invalid("the acknowledgements in the receipt are from different terms");
    if (said.index < receipt.index || said.index - receipt.index >= heads.size() ||
        heads[said.index - receipt.index] != said.head)
        return invalid("node {} acknowledged a log that does not match the receipt", said.signer);
    if (said.configuration != digest_of(encode_configuration(receipt.members)))
        return invalid("node {} acknowledged a member list that does not match the receipt",
                       said.signer);
    if (!is_voter(receipt.members, said.signer))
        return invalid("the receipt is signed by node {}, which is not a voter", said.signer);
    return {};
}

/// As for Raft commits, an entry is certified only together with one from the acknowledgements' term.
bool has_entry_of_term(const Receipt& receipt, RaftIndex last, RaftTerm term) {
    if (last < receipt.index) return false;
    return last == receipt.index ? receipt.entry.term == term
                                 : receipt.links[last - receipt.index - 1].term == term;
}

}  // namespace

Result<std::map<RaftNode, PublicKey>> certified_keys(
    const std::map<RaftNode, std::string>& certificates, const std::string& cluster,
    const std::string& authority_pem) {
    if (TRY(cluster_of_authority(authority_pem)) != cluster)
        return invalid("the CA certificate does not belong to cluster \"{}\"", cluster);
    std::map<RaftNode, PublicKey> keys;
    for (const auto& [node, pem] : certificates) {
        const NodeCertificate certificate = TRY(read_node_certificate(pem, authority_pem));
        if (certificate.node != node || certificate.cluster != cluster)
            return invalid("the certificate given for node {} belongs to another node or cluster",
                           node);
        keys[node] = certificate.key;
    }
    return keys;
}

Result<std::vector<RaftNode>> verify_receipt(const Receipt& receipt,
                                             const std::string& authority_pem) {
    auto keys = TRY(certified_keys(receipt.certificates, receipt.cluster, authority_pem));
    if (!receipt.data.empty() && digest_of(receipt.data) != receipt.entry.content)
        return invalid("the entry data in the receipt does not match its hash");
    if (receipt.acknowledgements.empty())
        return invalid("the receipt contains no acknowledgements");
    const NodeSignatures signatures(SigningKey::from_seed({}), std::move(keys));
    const Digest context =
        signing_context(receipt.cluster, receipt.group, signed_name(receipt.replication));
    const std::vector<Digest> heads = heads_of(receipt);
    const RaftTerm term = receipt.acknowledgements.front().statement.term;
    std::map<RaftNode, RaftIndex> covered;
    for (const SignedAttestation& ack : receipt.acknowledgements) {
        TRY(check_acknowledgement(receipt, heads, ack.statement, term));
        if (!has_valid_signature(context, signatures, ack))
            return invalid("the signature of node {} is invalid", ack.statement.signer);
        covered[ack.statement.signer] = ack.statement.index;
    }
    const std::size_t quorum = quorum_of(receipt.replication.mode, count_voters(receipt.members));
    if (covered.size() < quorum)
        return invalid("only {} of {} voters have acknowledged the entry, but a quorum is {}",
                       covered.size(), count_voters(receipt.members), quorum);
    RaftIndex certified = UINT64_MAX;
    std::vector<RaftNode> signers;
    for (const auto& [node, index] : covered) {
        certified = std::min(certified, index);
        signers.push_back(node);
    }
    if (!has_entry_of_term(receipt, certified, term))
        return invalid("the entry was not certified in the term of the acknowledgements");
    if (receipt.row) TRY(row_of_receipt(receipt));
    return signers;
}

Result<RowWrite> row_of_receipt(const Receipt& receipt) {
    if (!receipt.row) return invalid("the receipt does not contain a row proof");
    if (receipt.data.empty() || receipt.entry.kind != RaftEntryKind::kCommand)
        return invalid("the receipt does not contain the data of a transaction");
    return proven_write(receipt.data, *receipt.row);
}

}  // namespace aerolith
