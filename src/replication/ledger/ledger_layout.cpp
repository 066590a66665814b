#include "replication/ledger/ledger_layout.h"

#include "storage/encoding/fields.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

LedgerSlot LedgerSlot::load(const char* bytes) {
    const char* rest = bytes + sizeof(Digest);
    return {load_little<Digest>(bytes), load_big<LedgerTableId>(rest),
            load_big<std::uint32_t>(rest + 8), static_cast<std::uint8_t>(rest[12])};
}

void LedgerSlot::append_to(std::string& tile) const {
    tile += bytes_of(hash);
    append_big(tile, table);
    append_big(tile, entry_bytes);
    tile += static_cast<char>(block);
}

void append_to_ledger_block(std::string_view entry, std::string& block) {
    append_little(block, static_cast<std::uint32_t>(entry.size()));
    block += entry;
}

Result<std::string_view> take_from_ledger_block(std::string_view& block) {
    ByteReader reader(block);
    Result<std::string_view> entry = reader.get_string();
    if (!entry.ok() || entry->size() < sizeof(LedgerEntry::position))
        return ledger_invalid("a stored block lacks an entry");
    block = reader.rest();
    return entry;
}

Result<UnsealedTransaction> UnsealedTransaction::decode(std::string_view key,
                                                        std::string_view row) {
    UnsealedTransaction unsealed;
    FieldReader reader(row);
    reader(unsealed.head);
    // A writer stores only the ChangeHead.
    if (!reader.finish().ok()) reader(unsealed.next_chunk, unsealed.carried);
    if (!reader.finish().ok() || key.size() != kLedgerKeyPrefixBytes + sizeof(Timestamp))
        return ledger_invalid("a stored transaction is malformed");
    unsealed.commit = {load_big<std::uint64_t>(key.data() + kLedgerKeyPrefixBytes)};
    return unsealed;
}

std::string UnsealedTransaction::encode() const {
    return encode_fields(head, next_chunk, carried);
}

void UnsealedTransaction::salt(LedgerEntry& entry, std::string& body) const {
    body.assign(carried, 0, kLedgerSeedBytes);
    append_big(body, entry.position);
    const Digest derived = digest_of(body);
    body.assign(bytes_of(derived).substr(0, LedgerEntry::kSaltBytes)).append(entry.fields);
    entry.commitment = digest_of(body);
}

}  // namespace aerolith
