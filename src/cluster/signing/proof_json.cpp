// The JSON forms of a Receipt and a FaultProof. Binary values are hexadecimal strings, and X.509 certificates are PEM.
#include <simdjson.h>

#include <boost/algorithm/hex.hpp>
#include <ranges>

#include "cluster/raft/raft_configuration.h"
#include "cluster/signing/fault_proof.h"
#include "cluster/signing/receipt.h"

namespace aerolith {

namespace {

constexpr std::string_view kFormat = "aerolith receipt 1";
constexpr std::string_view kFaultFormat = "aerolith evidence 1";

Error malformed_receipt() {
    return Error(SqlState::kInvalidParameterValue, "the input is not a valid receipt");
}

Result<std::string> from_hex(std::string_view text) {
    if (text.size() % 2 != 0 || text.find_first_not_of("0123456789abcdef") != text.npos)
        return malformed_receipt();
    return boost::algorithm::unhex(std::string(text));
}

Result<Digest> digest_from_hex(std::string_view text) {
    const std::string bytes = TRY(from_hex(text));
    Digest digest;
    if (bytes.size() != digest.size()) return malformed_receipt();
    std::ranges::copy(bytes, digest.begin());
    return digest;
}

std::string json_string(std::string_view text) {
    std::string result = "\"";
    for (const char letter : text) {
        if (letter == '\n')
            result += "\\n";
        else if (letter == '"' || letter == '\\')
            result += {'\\', letter};
        else if (static_cast<unsigned char>(letter) >= ' ')
            result += letter;
    }
    return result + "\"";
}

std::string row_to_json(const RowProof& row) {
    std::string json =
        fmt::format(R"({{"table":{},"key":"{}")", json_string(row.table), to_hex(row.key));
    if (row.group != 0)
        json += fmt::format(R"(,"group":{},"writes":"{}")", row.group, to_hex(row.writes));
    return json + "}";
}

std::string link_to_json(const ChainLink& link) {
    return fmt::format(R"({{"term":{},"kind":{},"content":"{}"}})", link.term,
                       static_cast<int>(link.kind), to_hex(bytes_of(link.content)));
}

template <class Range, class Write>
std::string joined(const Range& range, Write write) {
    return fmt::to_string(fmt::join(range | std::views::transform(write), ","));
}

using Object = simdjson::dom::object;

template <class T>
Result<T> field(const Object& object, std::string_view name) {
    T value;
    if (object[name].get(value) != simdjson::SUCCESS) return malformed_receipt();
    return value;
}

Result<ChainLink> link_from_json(const Object& object) {
    ChainLink link;
    link.term = TRY(field<std::uint64_t>(object, "term"));
    link.kind = static_cast<RaftEntryKind>(TRY(field<std::uint64_t>(object, "kind")));
    link.content = TRY(digest_from_hex(TRY(field<std::string_view>(object, "content"))));
    return link;
}

Result<RowProof> row_from_json(const Object& object) {
    RowProof row;
    row.table = TRY(field<std::string_view>(object, "table"));
    row.key = TRY(from_hex(TRY(field<std::string_view>(object, "key"))));
    if (object["group"].get(row.group) == simdjson::SUCCESS)
        row.writes = TRY(from_hex(TRY(field<std::string_view>(object, "writes"))));
    return row;
}

std::string certificates_to_json(const std::map<RaftNode, std::string>& certificates) {
    return joined(certificates, [](const auto& each) {
        return fmt::format("\"{}\":{}", each.first, json_string(each.second));
    });
}

Result<std::map<RaftNode, std::string>> certificates_from_json(const Object& object) {
    std::map<RaftNode, std::string> certificates;
    for (const auto& [name, value] : TRY(field<Object>(object, "certificates"))) {
        std::string_view pem;
        if (value.get(pem) != simdjson::SUCCESS) return malformed_receipt();
        certificates[std::strtoull(std::string(name).c_str(), nullptr, 10)] = pem;
    }
    return certificates;
}

Result<FaultProof> parse_fault_proof(std::string_view json) {
    simdjson::dom::parser parser;
    Object object;
    simdjson::padded_string padded(json);
    if (parser.parse(padded).get(object) != simdjson::SUCCESS) return malformed_receipt();
    FaultProof proof;
    proof.cluster = TRY(field<std::string_view>(object, "cluster"));
    const std::string bytes = TRY(from_hex(TRY(field<std::string_view>(object, "evidence"))));
    proof.evidence = TRY(decode_evidence(bytes));
    proof.evidence.certificates = TRY(certificates_from_json(object));
    if (TRY(field<std::string_view>(object, "format")) != kFaultFormat ||
        TRY(field<std::uint64_t>(object, "node")) != proof.evidence.accused())
        return malformed_receipt();
    return proof;
}

}  // namespace

std::string receipt_to_json(const Receipt& receipt) {
    std::string json = fmt::format(
        R"({{"format":"{}","cluster":"{}","group":{},"replication":"{}","index":{},"entry":{},)",
        kFormat, receipt.cluster, receipt.group, signed_name(receipt.replication), receipt.index,
        link_to_json(receipt.entry));
    if (!receipt.data.empty()) json += fmt::format(R"("data":"{}",)", to_hex(receipt.data));
    json +=
        fmt::format(R"("previous_head":"{}","links":[{}],"members":"{}",)",
                    to_hex(bytes_of(receipt.previous_head)), joined(receipt.links, link_to_json),
                    to_hex(encode_configuration(receipt.members)));
    json += fmt::format(R"("acknowledgements":[{}],"certificates":{{{}}})",
                        joined(receipt.acknowledgements,
                               [](const SignedAttestation& statement) {
                                   std::string bytes;
                                   encode_attestation(bytes, statement);
                                   return json_string(to_hex(bytes));
                               }),
                        certificates_to_json(receipt.certificates));
    if (receipt.row) json += R"(,"row":)" + row_to_json(*receipt.row);
    return json + "}";
}

Result<Receipt> receipt_from_json(std::string_view json) {
    simdjson::dom::parser parser;
    Object object;
    simdjson::padded_string padded(json);
    if (parser.parse(padded).get(object) != simdjson::SUCCESS) return malformed_receipt();
    if (TRY(field<std::string_view>(object, "format")) != kFormat) return malformed_receipt();
    Receipt receipt;
    receipt.cluster = TRY(field<std::string_view>(object, "cluster"));
    receipt.group = TRY(field<std::uint64_t>(object, "group"));
    const auto replication =
        replication_of_signed_name(TRY(field<std::string_view>(object, "replication")));
    if (!replication) return malformed_receipt();
    receipt.replication = *replication;
    receipt.index = TRY(field<std::uint64_t>(object, "index"));
    receipt.entry = TRY(link_from_json(TRY(field<Object>(object, "entry"))));
    std::string_view data;
    if (object["data"].get(data) == simdjson::SUCCESS) receipt.data = TRY(from_hex(data));
    receipt.previous_head =
        TRY(digest_from_hex(TRY(field<std::string_view>(object, "previous_head"))));
    for (const auto& each : TRY(field<simdjson::dom::array>(object, "links"))) {
        Object link;
        if (each.get(link) != simdjson::SUCCESS) return malformed_receipt();
        receipt.links.push_back(TRY(link_from_json(link)));
    }
    receipt.members =
        TRY(decode_configuration(TRY(from_hex(TRY(field<std::string_view>(object, "members"))))));
    for (const auto& each : TRY(field<simdjson::dom::array>(object, "acknowledgements"))) {
        std::string_view text;
        if (each.get(text) != simdjson::SUCCESS) return malformed_receipt();
        const std::string bytes = TRY(from_hex(text));
        ByteReader reader(bytes);
        receipt.acknowledgements.push_back(TRY(decode_attestation(reader)));
    }
    receipt.certificates = TRY(certificates_from_json(object));
    Object row;
    if (object["row"].get(row) == simdjson::SUCCESS) receipt.row = TRY(row_from_json(row));
    return receipt;
}

std::string fault_proof_to_json(const FaultProof& proof) {
    Evidence evidence = proof.evidence;
    const std::string certificates = certificates_to_json(std::exchange(evidence.certificates, {}));
    return fmt::format(
        R"({{"format":"{}","cluster":{},"node":{},"evidence":"{}","certificates":{{{}}}}})",
        kFaultFormat, json_string(proof.cluster), evidence.accused(),
        to_hex(encode_evidence(evidence)), certificates);
}

// The table of a row receipt can have any name.
bool is_fault_proof_json(std::string_view json) {
    return json.find(json_string(kFaultFormat)) != json.npos &&
           json.find(json_string(kFormat)) == json.npos;
}

Result<FaultProof> fault_proof_from_json(std::string_view json) {
    Result<FaultProof> proof = parse_fault_proof(json);
    if (proof.ok()) return proof;
    return Error(SqlState::kInvalidParameterValue, "the input is not a valid proof of a fault");
}

}  // namespace aerolith
