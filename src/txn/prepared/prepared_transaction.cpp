#include "txn/prepared/prepared_transaction.h"

#include "cluster/shards/shard_map.h"
#include "storage/encoding/fields.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {
namespace {

constexpr std::uint8_t kFormat = 3;

std::string key_of(char kind, std::string_view id) {
    std::string key;
    append_big(key, kPreparedIndexId);
    key += kind;
    key.append(id);
    key += '\0';
    return key;
}

}  // namespace

std::string PreparedTransaction::head() const {
    return encode_fields(kFormat, *this);
}

Result<PreparedTransaction> PreparedTransaction::decode(std::string_view head) {
    FieldReader reader(head);
    std::uint8_t format = 0;
    PreparedTransaction prepared;
    reader(format, prepared);
    if (format != kFormat || !reader.finish().ok())
        return Error(SqlState::kDataCorrupted,
                     "stored record of a prepared transaction is corrupt");
    return prepared;
}

std::string PreparedTransaction::head_key(std::string_view id) {
    return key_of('h', id);
}

KeySpan PreparedTransaction::head_keys() {
    return KeySpan::of_prefix(with_big_endian({}, kPreparedIndexId) + 'h');
}

std::string PreparedTransaction::piece_key(std::uint32_t number) const {
    std::string key = key_of('w', hold.id);
    append_big(key, number);
    return key;
}

Result<std::vector<PreparedTransaction>> read_prepared_transactions(MvccStore& store) {
    const std::unique_ptr<ScanCursor> cursor =
        store.scan(PreparedTransaction::head_keys(), Timestamp{UINT64_MAX}, Direction::kForward);
    std::vector<PreparedTransaction> result;
    KeyValueBatch batch;
    do {
        TRY(cursor->next(batch, 64));
        for (std::size_t i = 0; i < batch.size(); ++i)
            result.push_back(TRY(PreparedTransaction::decode(batch.value(i))));
    } while (batch.size() > 0);
    return result;
}

}  // namespace aerolith
