#include "replication/ledger/ledger_entry.h"

#include "types/datetime/calendar.h"
#include "types/json/json_tree.h"

namespace aerolith {

Error ledger_invalid(std::string_view cause) {
    return error(SqlState::kDataCorrupted, "ledger verification failed: {}", cause);
}

Result<std::vector<LedgerField>> split_ledger_fields(std::string_view fields) {
    constexpr std::size_t kHeadBytes = 6;
    std::vector<LedgerField> split;
    while (fields.size() >= kHeadBytes) {
        const auto length = load_big<std::uint32_t>(fields.data() + 2);
        if (length > fields.size() - kHeadBytes) break;
        split.push_back({load_big<std::int16_t>(fields.data()), fields.substr(kHeadBytes, length)});
        fields.remove_prefix(kHeadBytes + length);
    }
    if (!fields.empty()) return ledger_invalid("a field is truncated");
    return split;
}

Result<LedgerEntry> LedgerEntry::decode(std::string_view bytes) {
    ByteReader reader(bytes);
    LedgerEntry entry;
    entry.position = byte_swap(TRY(reader.get<std::uint64_t>()));
    entry.table = byte_swap(TRY(reader.get<std::uint64_t>()));
    entry.kind = TRY(reader.get<LedgerKind>());
    entry.commit.value = byte_swap(TRY(reader.get<std::uint64_t>()));
    entry.xid = byte_swap(TRY(reader.get<std::uint32_t>()));
    const std::size_t role_bytes = TRY(reader.get<std::uint8_t>());
    bytes = reader.rest();
    if (bytes.size() < role_bytes + sizeof(Digest)) return ledger_invalid("an entry is truncated");
    entry.role = bytes.substr(0, role_bytes);
    std::ranges::copy(bytes.substr(role_bytes, sizeof(Digest)), entry.commitment.begin());
    bytes.remove_prefix(role_bytes + sizeof(Digest));
    entry.is_erased = bytes.empty() && (begins_version(entry.kind) || ends_version(entry.kind));
    if (entry.is_erased) return entry;
    if (bytes.size() < kSaltBytes || digest_of(bytes) != entry.commitment)
        return ledger_invalid(
            fmt::format("the values of entry {} do not match its commitment", entry.position));
    entry.salt = bytes.substr(0, kSaltBytes);
    entry.fields = bytes.substr(kSaltBytes);
    return entry;
}

std::string LedgerEntry::leaf() const {
    constexpr std::size_t kFixedBytes = 62;
    std::string bytes;
    bytes.reserve(kFixedBytes + role.size());
    append_big(bytes, position);
    append_big(bytes, table);
    bytes += static_cast<char>(kind);
    append_big(bytes, commit.value);
    append_big(bytes, xid);
    bytes += static_cast<char>(role.size());
    bytes.append(role).append(bytes_of(commitment));
    return bytes;
}

std::string_view LedgerEntry::operation() const {
    using enum LedgerKind;
    constexpr std::pair<LedgerKind, std::string_view> kNames[] = {
        {kInsert, "insert"},         {kUpdateFrom, "update from"},
        {kUpdateTo, "update"},       {kDelete, "delete"},
        {kBaseline, "baseline"},     {kReset, "reset"},
        {kDefine, "define"},         {kDrop, "drop"},
        {kErase, "erase"},           {kAudit, "audit"},
        {kCommitted, "audit commit"}};
    for (const auto& [each, name] : kNames)
        if (each == kind) return name;
    return "unknown";
}

std::int64_t LedgerEntry::time() const {
    return commit.wall_micros() - kUnixEpochMicros;
}

Result<std::string> LedgerEntry::fields_as_json() const {
    std::string json = "{";
    for (const LedgerField& field : TRY(split_ledger_fields(fields))) {
        json += fmt::format("{}\"{}\": ", json.size() > 1 ? ", " : "", field.number);
        append_json_string(field.text, json);
    }
    return json + '}';
}

}  // namespace aerolith
