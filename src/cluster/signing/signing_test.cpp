#include <doctest/doctest.h>

#include "cluster/commands/checked_commit.h"
#include "cluster/commands/write_transaction.h"
#include "cluster/signing/attestation_store.h"
#include "cluster/signing/evidence.h"
#include "cluster/signing/replication_mode.h"
#include "common/bytes.h"

namespace aerolith {

namespace {

SigningKey key_of(RaftNode node) {
    std::array<std::uint8_t, 32> seed{};
    seed[0] = static_cast<std::uint8_t>(node);
    return SigningKey::from_seed(seed);
}

/// Signs for one node and knows the keys of the first four.
NodeSignatures signatures_of(RaftNode self) {
    std::map<RaftNode, PublicKey> keys;
    for (RaftNode node = 1; node <= 4; ++node) keys[node] = key_of(node).public_key();
    return NodeSignatures(key_of(self), std::move(keys));
}

std::vector<RaftEntry> entries_of(RaftTerm term, std::initializer_list<const char*> texts) {
    std::vector<RaftEntry> entries;
    for (const char* text : texts)
        entries.push_back(
            {term, RaftEntryKind::kCommand, std::make_shared<const std::string>(text)});
    return entries;
}

HashChain chain_of(const std::vector<RaftEntry>& entries) {
    HashChain chain;
    chain.reset(0, 0, HashChain::genesis(digest_of("context"), 0));
    chain.append(1, entries);
    return chain;
}

const Digest kContext = signing_context("test", 1, "crash");

SignedAttestation say(RaftNode signer, AttestationKind kind, RaftTerm term, RaftIndex index,
                      const Digest& head, RaftNode candidate = 0) {
    Attestation statement{kind, signer, term, index, head};
    statement.candidate = candidate;
    return sign_attestations(kContext, signatures_of(signer), {statement}).front();
}

}  // namespace

TEST_SUITE("signing") {
    TEST_CASE("groups share one signature, but not their attestations") {
        const auto& signatures = signatures_of(1);
        const Attestation statement{.signer = 1, .term = 2, .index = 3};
        const Digest other = signing_context("test", 99, "crash");
        const GroupAttestations groups[] = {
            {kContext, {statement}}, {other, {}}, {other, {statement, statement}}};
        const auto all = sign_attestations(groups, signatures);
        CHECK(all.at(1).empty());
        const SignedAttestation &first = all.at(0).at(0), &last = all.at(2).at(1);
        CHECK(first.signature == last.signature);
        CHECK(has_valid_signature(kContext, signatures, first));
        CHECK(has_valid_signature(other, signatures, last));
        CHECK_FALSE(has_valid_signature(other, signatures, first));
        CHECK_FALSE(has_valid_signature(kContext, signatures, last));
    }

    TEST_CASE("a chain's head depends on everything before it") {
        const HashChain chain = chain_of(entries_of(1, {"a", "b", "c"}));
        CHECK(*chain.head_at(3) == *chain_of(entries_of(1, {"a", "b", "c"})).head_at(3));
        CHECK(*chain.head_at(3) != *chain_of(entries_of(1, {"a", "x", "c"})).head_at(3));
        CHECK(*chain.head_at(3) != *chain_of(entries_of(2, {"a", "b", "c"})).head_at(3));
        CHECK(chain.head_at(4) == nullptr);
        CHECK(chain.term_at(3) == 1);
        CHECK(chain.term_at(4) == 0);
    }

    TEST_CASE("a chain that is cut and goes on is the chain of what it then holds") {
        HashChain chain = chain_of(entries_of(1, {"a", "b", "c"}));
        auto replacement = entries_of(2, {"y", "z"});
        const std::vector<ChainLink> judged = chain.links(1, *chain.head_at(1), replacement);
        chain.append(2, replacement);
        CHECK(chain.last_index() == 3);
        CHECK(*chain.head_at(3) == judged.back().head);
        chain.discard_below(3);
        CHECK(chain.base_index() == 2);
        CHECK(*chain.head_at(2) == judged.front().head);
        CHECK(chain.head_at(1) == nullptr);
    }

    TEST_CASE("each leaf of a tree leads to its root, and no other does") {
        for (std::uint32_t count = 1; count <= 17; ++count) {
            MerkleTree tree;
            for (std::uint32_t i = 0; i < count; ++i) tree.append(std::to_string(i));
            for (std::uint32_t i = 0; i < count; ++i) {
                const Digest leaf = merkle_leaf_hash(std::to_string(i));
                std::vector<Digest> proof = tree.proof(i);
                CHECK(implied_root(i, count, leaf, proof) == tree.root());
                CHECK(implied_root(i, count, digest_of("other"), proof).value() != tree.root());
                CHECK((count == 1 ||
                       implied_root((i + 1) % count, count, leaf, proof) != tree.root()));
                proof.push_back(leaf);
                CHECK(!implied_root(i, count, leaf, proof));
            }
        }
    }

    TEST_CASE("statements signed together are genuine one by one, and only as they are") {
        const NodeSignatures signatures = signatures_of(2);
        std::vector<Attestation> said(3);
        for (std::size_t i = 0; i < said.size(); ++i) {
            said[i].signer = 2;
            said[i].index = i + 1;
        }
        for (const SignedAttestation& each : sign_attestations(kContext, signatures, said)) {
            CHECK(has_valid_signature(kContext, signatures, each));
            CHECK(!has_valid_signature(signing_context("other", 1, "crash"), signatures, each));
            SignedAttestation changed = each;
            changed.statement.term = 9;
            CHECK(!has_valid_signature(kContext, signatures, changed));
            changed = each;
            changed.statement.signer = 3;
            CHECK(!has_valid_signature(kContext, signatures, changed));
            changed.statement.signer = 9;  // nobody's key
            CHECK(!has_valid_signature(kContext, signatures, changed));
        }
    }

    TEST_CASE("statements and evidence survive their bytes, and bytes do no harm") {
        const HashChain chain = chain_of(entries_of(1, {"a", "b", "c"}));
        Evidence evidence{say(1, AttestationKind::kSegment, 1, 2, digest_of("lie")),
                          say(1, AttestationKind::kSegment, 1, 3, *chain.head_at(3)),
                          *chain.head_at(2),
                          {*chain.at(3)}};
        evidence.group = 1;
        evidence.replication = "crash";
        CHECK(is_valid_evidence("test", signatures_of(4), evidence));
        const std::string bytes = encode_evidence(evidence);
        const Evidence read = decode_evidence(bytes).value();
        CHECK(convicts(kContext, signatures_of(4), read));
        CHECK(encode_evidence(read) == bytes);
        for (std::size_t size = 0; size < bytes.size(); ++size)
            CHECK(!decode_evidence(std::string_view(bytes).substr(0, size)).ok());
        for (std::size_t i = 0; i < bytes.size(); ++i) {
            std::string broken = bytes;
            broken[i] = static_cast<char>(broken[i] ^ 1);
            Result<Evidence> result = decode_evidence(broken);
            CHECK((!result.ok() || !is_valid_evidence("test", signatures_of(4), *result)));
        }
    }

    TEST_CASE("padded evidence is rejected") {
        const Evidence votes{say(1, AttestationKind::kVote, 1, 0, {}, 2),
                             say(1, AttestationKind::kVote, 1, 0, {}, 3),
                             {},
                             {}};
        CHECK(decode_evidence(encode_evidence(votes)).ok());
        std::vector<Evidence> padded(3, votes);
        padded[0].replication.resize(1000);
        padded[1].entries.resize(3);
        padded[2].entries.emplace_back(Evidence::kMaxEntryBytes + 1, 'x');
        for (const Evidence& each : padded)
            CHECK_FALSE(decode_evidence(encode_evidence(each)).ok());
    }

    TEST_CASE("one member's segments do not displace those of the leader") {
        SigningOptions options;
        options.cluster = "test";
        options.replication.mode = ReplicationMode::kCrash;
        options.signatures = std::make_shared<NodeSignatures>(
            key_of(4), std::map<RaftNode, PublicKey>{{1, key_of(1).public_key()},
                                                     {2, key_of(2).public_key()}});
        SigningMember member{options, 1, 4};
        const SignedLog log(member.context);
        AttestationStore store(member, log);
        const auto add_segments = [&](RaftNode signer, RaftTerm term, RaftIndex count) {
            std::vector<Attestation> segments;
            for (RaftIndex index = 1; index <= count; ++index)
                segments.push_back({AttestationKind::kSegment, signer, term, index});
            store.add_received(sign_attestations(member.context, signatures_of(signer), segments));
        };
        add_segments(1, 1, 10);
        for (RaftTerm term = 1000; term < 1030; ++term) add_segments(2, term, 50);
        CHECK(store.segment(1, 1, 1));
        CHECK(store.segment(1029, 50, 2));
        CHECK_FALSE(store.segment(1000, 1, 2));
    }

    TEST_CASE("what contradicts itself convicts, what does not does not") {
        const HashChain chain = chain_of(entries_of(1, {"a", "b", "c"}));
        const NodeSignatures judge = signatures_of(4);
        auto guilty = [&](const SignedAttestation& first, const SignedAttestation& second) {
            return convicts(kContext, judge, {first, second, {}, {}});
        };
        const Digest a = digest_of("a"), b = digest_of("b");
        for (AttestationKind kind :
             {AttestationKind::kSegment, AttestationKind::kAck, AttestationKind::kCertAck}) {
            CHECK(guilty(say(1, kind, 3, 7, a), say(1, kind, 3, 7, b)));
            CHECK(!guilty(say(1, kind, 3, 7, a), say(1, kind, 3, 7, a)));
            CHECK(!guilty(say(1, kind, 3, 7, a), say(1, kind, 4, 7, b)));  // another term
            CHECK(!guilty(say(1, kind, 3, 7, a), say(1, kind, 3, 8, b)));
            CHECK(!guilty(say(1, kind, 3, 7, a), say(2, kind, 3, 7, b)));  // another signer
        }
        const auto vote = AttestationKind::kVote;
        CHECK(guilty(say(1, vote, 3, 7, a, 2), say(1, vote, 3, 7, a, 3)));
        CHECK(!guilty(say(1, vote, 3, 7, a, 2), say(1, vote, 3, 8, b, 2)));
        // Segments of different length that agree.
        Evidence agreeing{say(1, AttestationKind::kSegment, 1, 2, *chain.head_at(2)),
                          say(1, AttestationKind::kSegment, 1, 3, *chain.head_at(3)),
                          *chain.head_at(2),
                          {*chain.at(3)}};
        CHECK(!convicts(kContext, judge, agreeing));
        agreeing.implied = a;  // does not lead to the longer one's head
        CHECK(!convicts(kContext, judge, agreeing));
    }

    TEST_CASE("a signature counts for a node only under its pinned key") {
        NodeSignatures judge = signatures_of(4);
        const Ed25519Signature first = key_of(2).sign("text"), second = key_of(3).sign("text");
        REQUIRE(judge.is_of(2, "text", first));
        judge.pin({{2, key_of(3).public_key()}});
        judge.learn(2, key_of(2).public_key(), {});
        CHECK(!judge.is_of(2, "text", first));
        judge.learn(2, key_of(3).public_key(), {});
        CHECK(judge.is_of(2, "text", second));
    }

    TEST_CASE("a falling timestamp convicts a leader, an honest log does not") {
        const auto commit = [](std::uint64_t number, std::uint64_t timestamp) {
            const std::string inner = encode_entry(WriteTransaction{{timestamp}, {}, {}});
            return CheckedCommit{{2, number}, {}, inner}.entry();
        };
        // The leader of term 2 has inherited the first entry, and lies with the last.
        const std::vector<std::string> log{commit(1, 50), commit(2, 10), commit(3, 11),
                                           commit(4, 11)};
        std::vector<RaftEntry> entries;
        for (const std::string& entry : log)
            entries.push_back({entries.empty() ? 1u : 2u, RaftEntryKind::kCommand,
                               std::make_shared<const std::string>(entry)});
        const HashChain chain = chain_of(entries);
        const auto showing = [&](RaftIndex first, RaftIndex last, std::vector<std::string> shown) {
            const SignedAttestation end =
                say(1, AttestationKind::kSegment, 2, last, *chain.head_at(last));
            Evidence evidence{end, end, *chain.head_at(first - 1), {}, std::move(shown)};
            for (RaftIndex index = first; index <= last; ++index)
                evidence.links.push_back(*chain.at(index));
            return evidence;
        };
        const auto guilty = [](const Evidence& evidence) {
            return convicts(kContext, signatures_of(4),
                            decode_evidence(encode_evidence(evidence)).value());
        };
        CHECK(guilty(showing(3, 4, {log[2], log[3]})));
        CHECK(!guilty(showing(1, 3, {log[0], log[1]})));         // of another term
        CHECK(!guilty(showing(2, 3, {log[1], log[2]})));         // rising
        CHECK(!guilty(showing(2, 3, {log[2], log[1]})));         // in the wrong order
        CHECK(!guilty(showing(2, 3, {log[1], log[1]})));         // one entry twice
        CHECK(!guilty(showing(2, 3, {log[1], commit(9, 1)})));   // not in the log
        CHECK(!guilty(showing(2, 3, {commit(9, 99), log[2]})));  // neither
        CHECK(!guilty(showing(2, 3, {log[1]})));
    }

    TEST_CASE("an acknowledgement of another head than its segment's convicts who made it") {
        const SignedAttestation segment =
            say(1, AttestationKind::kSegment, 1, 5, digest_of("sent"));
        Attestation ack{AttestationKind::kAck, 2, 1, 5, digest_of("other")};
        ack.about = attestation_hash(kContext, segment.statement);
        const NodeSignatures signer = signatures_of(2);
        CHECK(convicts(kContext, signatures_of(4),
                       {sign_attestations(kContext, signer, {ack}).front(), segment, {}, {}}));
        ack.about = {};
        CHECK(!convicts(kContext, signatures_of(4),
                        {sign_attestations(kContext, signer, {ack}).front(), segment, {}, {}}));
    }

    TEST_CASE("two quorums of a byzantine group have an honest member in common") {
        for (std::size_t n = 1; n <= 20; ++n) {
            const std::size_t f = (n - 1) / 3;
            const std::size_t q = quorum_of(ReplicationMode::kByzantine, n);
            CHECK(2 * q >= n + f + 1);
            CHECK(q <= n - f);  // those who do not lie suffice
            CHECK(quorum_of(ReplicationMode::kCrash, n) == n / 2 + 1);
        }
    }
}

}  // namespace aerolith
