#include "replication/ledger/ledger_checkpoint.h"

#include <mutex>

#include "replication/ledger/ledger_entry.h"
#include "runtime/disk.h"
#include "security/base64.h"
#include "security/cluster_certificate.h"

namespace aerolith {
namespace {

constexpr std::string_view kPemBegin = "-----BEGIN CERTIFICATE-----",
                           kPemEnd = "-----END CERTIFICATE-----";

}  // namespace

std::vector<std::string_view> ledger_words(std::string_view line) {
    std::vector<std::string_view> words;
    for (std::size_t space; (space = line.find(' ')) != line.npos; line.remove_prefix(space + 1))
        words.push_back(line.substr(0, space));
    words.push_back(line);
    return words;
}

Result<std::uint64_t> parse_ledger_number(std::string_view word) {
    const auto number = number_or_zero<std::uint64_t>(word);
    if (std::to_string(number) != word) return ledger_invalid("a number is malformed");
    return number;
}

Result<std::string> parse_ledger_bytes(std::string_view word) {
    if (std::optional<std::string> bytes = base64_decode(word)) return std::move(*bytes);
    return ledger_invalid("a base64 value is malformed");
}

Result<Digest> parse_ledger_hash(std::string_view word) {
    const std::string bytes = TRY(parse_ledger_bytes(word));
    if (bytes.size() != sizeof(Digest)) return ledger_invalid("a hash has the wrong length");
    return load_little<Digest>(bytes.data());
}

Result<LedgerCheckpoint> LedgerCheckpoint::parse(std::string_view text) {
    const auto words = ledger_words(text.substr(0, text.find('\n')));
    if (words.size() != 7 || words[0] != "aerolith-ledger" || words[1] != "1")
        return ledger_invalid("the first line is not a checkpoint of version 1");
    LedgerCheckpoint parsed;
    parsed.ledger = TRY(parse_ledger_hash(words[2]));
    parsed.tree.size = TRY(parse_ledger_number(words[3]));
    parsed.tree.root = TRY(parse_ledger_hash(words[4]));
    parsed.time = TRY(parse_ledger_number(words[5]));
    parsed.quorum = TRY(parse_ledger_number(words[6]));
    return parsed;
}

std::string LedgerCheckpoint::line() const {
    return fmt::format("aerolith-ledger 1 {} {} {} {} {}", base64_encode(bytes_of(ledger)),
                       tree.size, base64_encode(bytes_of(tree.root)), time, quorum);
}

Result<std::string> LedgerCheckpoint::sign(Disk& disk, const std::string& directory) const {
    const std::string key = TRY(disk.read_file(directory + "/node.key"));
    const Ed25519Signature signature = TRY(SigningKey::from_pem(key)).sign(line());
    std::string certificate = TRY(disk.read_file(directory + "/node.crt"));
    const std::size_t begin = certificate.find(kPemBegin), end = certificate.find(kPemEnd, begin);
    if (end == certificate.npos) return ledger_invalid("node.crt is not a PEM certificate");
    certificate.erase(end).erase(0, begin + kPemBegin.size());
    std::erase_if(certificate, [](char c) { return c == '\n' || c == '\r'; });
    return fmt::format("signature {} {}",
                       base64_encode(std::string(signature.begin(), signature.end())), certificate);
}

Result<std::uint64_t> LedgerCheckpoint::signer_of(std::string_view signature_line,
                                                  const std::string& authority) const {
    constexpr std::size_t kPemLine = 64;
    const auto words = ledger_words(signature_line);
    if (words.size() != 3 || words[0] != "signature")
        return ledger_invalid("a signature line is malformed");
    const std::string signature = TRY(parse_ledger_bytes(words[1]));
    TRY(parse_ledger_bytes(words[2]));
    std::string pem = fmt::format("{}\n", kPemBegin);
    for (std::size_t at = 0; at < words[2].size(); at += kPemLine)
        pem.append(words[2].substr(at, kPemLine)) += '\n';
    pem.append(kPemEnd) += '\n';
    const NodeCertificate signer = TRY(read_node_certificate(pem, authority));
    if (signature.size() != sizeof(Ed25519Signature) ||
        !is_signed_by(signer.key, line(), load_little<Ed25519Signature>(signature.data())))
        return ledger_invalid(fmt::format("the signature of node {} is invalid", signer.node));
    return signer.node;
}

Status ensure_ledger_key(Disk& disk, const std::string& directory) {
    constexpr int kDays = 3650;
    static std::mutex creation;
    const std::lock_guard lock(creation);
    if (TRY(disk.exists(directory + "/ca.crt"))) return {};
    TRY(disk.create_directories(directory));
    const CertificatePair authority = TRY(make_cluster_authority("standalone", kDays));
    const CertificatePair node = TRY(make_node_certificate(authority, 1, kDays));
    TRY(disk.replace_file(directory + "/node.key", node.key_pem));
    TRY(disk.replace_file(directory + "/node.crt", node.certificate_pem));
    TRY(disk.replace_file(directory + "/ca.crt", authority.certificate_pem));
    return disk.sync_directory(directory + "/..");
}

}  // namespace aerolith
