#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/raft/raft_configuration.h"
#include "cluster/signing/receipt.h"
#include "security/cluster_certificate.h"

namespace aerolith {

namespace {

/// Three nodes of a cluster and a log of three entries, which nodes 1 and 2 have acknowledged.
struct Signed {
    CertificatePair authority = make_cluster_authority("test", 10).value();
    std::map<RaftNode, CertificatePair> nodes;
    HashChain chain;
    Receipt receipt;

    explicit Signed(const std::string& data = "b") {
        const RaftConfiguration members = {
            {1, RaftRole::kVoter}, {2, RaftRole::kVoter}, {3, RaftRole::kVoter}};
        for (const RaftMember& member : members)
            nodes.emplace(member.id, make_node_certificate(authority, member.id, 10).value());
        std::vector<RaftEntry> entries;
        for (const std::string& text : {std::string("a"), data, std::string("c")})
            entries.push_back(
                {2, RaftEntryKind::kCommand, std::make_shared<const std::string>(text)});
        chain.reset(7, 1, digest_of("before"));
        chain.append(8, entries);
        receipt.cluster = "test";
        receipt.group = 1;
        receipt.index = 9;
        receipt.entry = *chain.at(9);
        receipt.data = data;
        receipt.previous_head = *chain.head_at(8);
        receipt.links = {*chain.at(10)};
        receipt.members = members;
        acknowledge(1, 9);
        acknowledge(2, 10);
    }

    void acknowledge(RaftNode node, RaftIndex index, RaftTerm term = 2) {
        Attestation ack{AttestationKind::kAck, node, term, index, *chain.head_at(index)};
        ack.configuration = digest_of(encode_configuration(receipt.members));
        const CertificatePair& pair = nodes.at(node);
        const NodeSignatures signatures(SigningKey::from_pem(pair.key_pem).value());
        receipt.acknowledgements.push_back(
            sign_attestations(signing_context("test", 1, signed_name(receipt.replication)),
                              signatures, {ack})
                .front());
        receipt.certificates[node] = pair.certificate_pem;
    }

    std::string failure() const {
        auto verified = verify_receipt(receipt, authority.certificate_pem);
        return verified.ok() ? "" : verified.error().message();
    }
};

std::string transaction(std::initializer_list<std::pair<const char*, const char*>> rows) {
    WriteTransactionBuilder builder({});
    for (const auto& [key, row] : rows) builder.add(WriteEffect::kReplace, key, row);
    std::string entry = builder.take();
    WriteTransactionBuilder::set_timestamp(entry, {77});
    return encode_entry(OriginatedCommand{{1, 2}, entry});
}

/// A transaction of which parts lie elsewhere.
std::string transaction_with_parts(std::initializer_list<std::string_view> parts) {
    WriteTransactionBuilder builder({});
    builder.add(WriteEffect::kInsertNew, "here", "row");
    const std::string inner = builder.take();
    const std::string_view here = aerolith::writes_of(inner).value();
    GroupCommit commit{.writes = here, .staged = {LoggedParts::Step::kWrite}};
    for (const std::string_view part : parts)
        commit.staged.parts.push_back({"name", LoggedWrites::hash(part)});
    return encode_entry(commit);
}

std::string writes_of(std::string_view key, std::string_view row) {
    ByteWriter writes;
    writes.put(WriteEffect::kInsertNew).put(key).put(row);
    return writes.take();
}

}  // namespace

TEST_SUITE("receipt") {
    TEST_CASE("it says how often the mode was changed, and holds for no other time") {
        Signed made;
        made.receipt.replication = {ReplicationMode::kCrash, 2};
        CHECK(made.failure() == "the signature of node 1 is invalid");
        made.receipt.acknowledgements.clear();
        made.acknowledge(1, 9);
        made.acknowledge(2, 10);
        const Receipt read = receipt_from_json(receipt_to_json(made.receipt)).value();
        CHECK(read.replication == made.receipt.replication);
        CHECK(verify_receipt(read, made.authority.certificate_pem).ok());
    }

    TEST_CASE("a row is shown to be in the entry") {
        Signed made(transaction({{"one", "first"}, {"two", "2"}, {"one", "last"}}));
        made.receipt.row = RowProof{"public.\"t\\", "one", 0, {}};
        CHECK(made.failure() == "");
        const Receipt read = receipt_from_json(receipt_to_json(made.receipt)).value();
        CHECK(verify_receipt(read, made.authority.certificate_pem).ok());
        CHECK(read.row->table == made.receipt.row->table);
        const RowWrite written = row_of_receipt(read).value();
        CHECK(written.row == "last");
        CHECK(written.commit.value == 77);
        made.receipt.row->key = "three";
        CHECK(made.failure() == "the transaction did not write the row");
        made.receipt.row->key = "one";
        made.receipt.data.clear();
        CHECK(made.failure() == "the receipt does not contain the data of a transaction");
        Signed other;
        other.receipt.row = RowProof{"t", "one", 0, {}};
        CHECK(!other.failure().empty());
    }

    TEST_CASE("a row is shown to be in a part that the entry names") {
        const std::string writes = writes_of("there", "row of a part");
        Signed made(transaction_with_parts({writes}));
        made.receipt.row = RowProof{"t", "there", 3, writes};
        CHECK(made.failure() == "");
        const Receipt read = receipt_from_json(receipt_to_json(made.receipt)).value();
        CHECK(row_of_receipt(read).value().row == "row of a part");
        made.receipt.row->writes = writes_of("there", "another row");
        CHECK(made.failure() ==
              "the transaction parts in the row proof do not match the log entry");
        made.receipt.row->group = 0;
        CHECK(made.failure() == "the transaction did not write the row");
        made.receipt.row->key = "here";
        CHECK(made.failure() == "");
    }

    TEST_CASE("a row that looks like writes proves nothing") {
        const std::string inside = writes_of("forged", "row");
        const std::string all = writes_of("there", "beginning " + inside);
        Signed made(transaction_with_parts({all}));
        made.receipt.row = RowProof{"t", "there", 3, all};
        CHECK(made.failure() == "");
        CHECK(row_of_receipt(made.receipt).value().row == "beginning " + inside);
        made.receipt.row->key = "forged";
        CHECK(made.failure() == "the transaction did not write the row");
        made.receipt.row->writes = inside;
        CHECK(made.failure() ==
              "the transaction parts in the row proof do not match the log entry");
    }

    TEST_CASE("a damaged part is refused") {
        const std::string writes = writes_of("there", "row of a part");
        for (std::size_t size = 1; size < writes.size(); ++size) {
            const std::string cut = writes.substr(0, size);
            Signed made(transaction_with_parts({cut}));
            made.receipt.row = RowProof{"t", "there", 3, cut};
            CHECK(!made.failure().empty());
        }
    }

    TEST_CASE("it holds without the cluster, also from its text") {
        const Signed made;
        CHECK(made.failure() == "");
        const std::string json = receipt_to_json(made.receipt);
        const Receipt read = receipt_from_json(json).value();
        CHECK(verify_receipt(read, made.authority.certificate_pem).value() ==
              std::vector<RaftNode>{1, 2});
        CHECK(receipt_to_json(read) == json);
        for (std::size_t size = 0; size < json.size(); size += 7)
            CHECK(!receipt_from_json(json.substr(0, size)).ok());
    }

    TEST_CASE("no byte of its text can be another") {
        const Signed made;
        const std::string json = receipt_to_json(made.receipt);
        for (std::size_t i = 0; i < json.size(); i += 3) {
            std::string broken = json;
            broken[i] = broken[i] == '0' ? '1' : '0';
            Result<Receipt> read = receipt_from_json(broken);
            if (!read.ok() || receipt_to_json(*read) == json) continue;
            // Line breaks of a certificate may differ, and data need not be shown.
            const bool holds = verify_receipt(*read, made.authority.certificate_pem).ok();
            CHECK(!(holds && (read->index != 9 || (!read->data.empty() && read->data != "b"))));
            CHECK(!(holds && read->acknowledgements != made.receipt.acknowledgements));
        }
    }

    TEST_CASE("what is missing or false is said") {
        Signed made;
        made.receipt.data = "x";
        CHECK(made.failure() == "the entry data in the receipt does not match its hash");
        made.receipt.entry.content = digest_of("x");
        CHECK(made.failure() == "node 1 acknowledged a log that does not match the receipt");
        Signed few;
        few.receipt.acknowledgements.pop_back();
        CHECK(few.failure() == "only 1 of 3 voters have acknowledged the entry, but a quorum is 2");
        Signed twice;
        twice.receipt.acknowledgements.back() = twice.receipt.acknowledgements.front();
        CHECK(twice.failure() ==
              "only 1 of 3 voters have acknowledged the entry, but a quorum is 2");
        Signed later;
        later.receipt.acknowledgements.clear();
        later.acknowledge(1, 9, 3);
        later.acknowledge(2, 10, 3);
        CHECK(later.failure() == "the entry was not certified in the term of the acknowledgements");
        Signed elsewhere;
        elsewhere.receipt.group = 2;
        CHECK(elsewhere.failure() == "the signature of node 1 is invalid");
        Signed foreign;
        const CertificatePair other = make_cluster_authority("test", 10).value();
        CHECK(verify_receipt(foreign.receipt, other.certificate_pem).error().message() ==
              "node certificate was not issued by this cluster's CA");
        Signed swapped;
        swapped.receipt.certificates[1] = swapped.nodes.at(3).certificate_pem;
        CHECK(swapped.failure() ==
              "the certificate given for node 1 belongs to another node or cluster");
        Signed smaller;
        smaller.receipt.members.pop_back();
        CHECK(smaller.failure() ==
              "node 1 acknowledged a member list that does not match the receipt");
    }
}

}  // namespace aerolith
