#include "cluster/signing/fault_proof.h"

#include <doctest/doctest.h>

#include "cluster/raft/raft_configuration.h"
#include "security/cluster_certificate.h"

namespace aerolith {

namespace {

/// Node 1 has led group 3 in term 2. Its log has an inherited entry at index 8, and its own at 9 and 10.
struct AccusedLeader {
    CertificatePair authority = make_cluster_authority("test", 10).value();
    std::map<RaftNode, CertificatePair> nodes;
    HashChain chain;
    FaultProof proof{"test", {}};
    Evidence& evidence = proof.evidence;

    explicit AccusedLeader(RaftNode voters = 4, RaftIndex index = 9) {
        for (RaftNode node = 1; node <= 5; ++node) {
            nodes.emplace(node, make_node_certificate(authority, node, 10).value());
            evidence.certificates[node] = nodes.at(node).certificate_pem;
            if (node <= voters) evidence.members.push_back({node, RaftRole::kVoter});
        }
        std::vector<RaftEntry> entries;
        for (const RaftTerm term : {1u, 2u, 2u})
            entries.push_back(
                {term, RaftEntryKind::kCommand, std::make_shared<const std::string>("?")});
        chain.reset(7, 1, digest_of("before"));
        chain.append(8, entries);
        evidence.group = 3;
        evidence.replication = "byzantine";
        Attestation segment{AttestationKind::kSegment, 1, 2, 10, *chain.head_at(10)};
        segment.configuration = digest_of(encode_configuration(evidence.members));
        evidence.first = evidence.second = sign(segment);
        evidence.implied = *chain.head_at(index - 1);
        for (RaftIndex each = index; each <= 10; ++each) evidence.links.push_back(*chain.at(each));
        for (RaftNode node = 2; node <= voters; ++node)
            evidence.witnesses.push_back(accusation(node, index));
    }

    SignedAttestation sign(const Attestation& said) const {
        const NodeSignatures signatures(
            SigningKey::from_pem(nodes.at(said.signer).key_pem).value());
        return sign_attestations(evidence.context("test"), signatures, {said}).front();
    }
    SignedAttestation accusation(RaftNode node, RaftIndex index,
                                 AttestationKind kind = AttestationKind::kInvalidEntry) const {
        return sign({kind, node, chain.term_at(index), index, *chain.head_at(index)});
    }
    bool is_convicted() const {
        const FaultProof read = fault_proof_from_json(fault_proof_to_json(proof)).value();
        return verify_fault_proof(read, authority.certificate_pem).ok();
    }
};

}  // namespace

TEST_SUITE("fault proofs") {
    TEST_CASE("2f + 1 voters must accuse the same entry of the same offence") {
        AccusedLeader leader;
        CHECK(leader.is_convicted());
        for (const SignedAttestation& wrong :
             {leader.accusation(1, 9), leader.accusation(2, 9), leader.accusation(5, 9),
              leader.accusation(4, 10), leader.accusation(4, 9, AttestationKind::kUnsignedCommit),
              leader.accusation(4, 9, AttestationKind::kAck)}) {
            leader.evidence.witnesses.back() = wrong;
            CHECK(!leader.is_convicted());
        }
        leader.evidence.witnesses.pop_back();
        CHECK(!leader.is_convicted());
    }

    TEST_CASE("the witnesses choose neither the voters nor the term") {
        AccusedLeader leader;
        leader.evidence.members.back().id = 5;
        leader.evidence.witnesses.back() = leader.accusation(5, 9);
        CHECK(!leader.is_convicted());
        CHECK(!AccusedLeader(3).is_convicted());
        CHECK(!AccusedLeader(4, 8).is_convicted());
    }

    TEST_CASE("a changed byte or another authority invalidates a proof") {
        AccusedLeader leader;
        const std::string other = make_cluster_authority("test", 10).value().certificate_pem;
        CHECK(!verify_fault_proof(leader.proof, other).ok());
        std::map<RaftNode, PublicKey> keys;
        for (const auto& [node, pair] : leader.nodes)
            keys[node] = SigningKey::from_pem(pair.key_pem).value().public_key();
        const NodeSignatures signatures(SigningKey::from_seed({}), keys);
        leader.evidence.certificates.clear();
        REQUIRE(is_valid_evidence("test", signatures, leader.evidence));
        const std::string bytes = encode_evidence(leader.evidence);
        for (std::size_t i = 0; i < bytes.size(); ++i) {
            std::string broken = bytes;
            broken[i] = static_cast<char>(broken[i] ^ 1);
            const Result<Evidence> read = decode_evidence(broken);
            CHECK((!read.ok() || !is_valid_evidence("test", signatures, *read)));
        }
    }

    TEST_CASE("a node takes only pinned keys from the certificates in evidence") {
        const AccusedLeader leader;
        NodeSignatures signatures(SigningKey::from_seed({}), {}, leader.authority.certificate_pem);
        CHECK(!is_valid_evidence("test", signatures, leader.evidence));
        std::map<RaftNode, PublicKey> keys;
        for (const auto& [node, pair] : leader.nodes)
            keys[node] = SigningKey::from_pem(pair.key_pem).value().public_key();
        signatures.pin(keys);
        CHECK(is_valid_evidence("test", signatures, leader.evidence));
    }
}

}  // namespace aerolith
